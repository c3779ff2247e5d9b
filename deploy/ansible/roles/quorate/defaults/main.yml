# docs/recipes/ansible.md explains these variables.

# For the cluster
quorate_group: quorate
quorate_cluster: quorate
quorate_package: ""
quorate_configuration: ""
quorate_apply: false
quorate_prune: false
quorate_allow_restart: false
quorate_exact: false
quorate_force: false
quorate_secrets: {}
quorate_shared_secrets: {}
quorate_shared_files: {}
quorate_allow_downgrade: false
quorate_health_timeout: 5min

# For one node. They apply only when it creates or joins the cluster.
quorate_witness: false
quorate_node_options: []
