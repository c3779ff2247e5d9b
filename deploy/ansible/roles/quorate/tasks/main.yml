- name: Manage the cluster
  environment:
    # Always the local cluster, even if root has logged in to another one
    QUORATE_CONFIG: /etc/quorate/quorate.yaml
  timeout: 1200
  block:
    - name: Detect check mode
      ansible.builtin.command: "true"
      register: quorate_check_probe
      changed_when: false

    # The dry runs depend on ansible_check_mode, which the keyword check_mode does not set
    - name: Require --check for a dry run
      ansible.builtin.assert:
        that: ansible_check_mode or quorate_check_probe is not skipped
        fail_msg: "This role does not support the keyword check_mode. Run ansible-playbook --check."
        quiet: true

    - name: Inspect the nodes
      ansible.builtin.import_tasks: inspect.yml

    - name: Prepare the nodes
      any_errors_fatal: true
      block:
        - name: Install the package on new nodes
          ansible.builtin.include_tasks: install.yml
          vars:
            quorate_target: "{{ inventory_hostname }}"
          when: quorate_node.needs_package and not quorate_node.is_member

        - name: Store the secrets
          ansible.builtin.import_tasks: secrets.yml
          when: quorate_secrets | length > 0 and not quorate_witness | bool

    # One host delegates all further steps, so they run in order and end at the first failure
    - name: Upgrade, join and configure
      ansible.builtin.include_tasks: cluster.yml
      when: inventory_hostname == groups[quorate_group] | first
