# Runs on one host, which delegates each step to the node that it concerns.
- name: Require that all nodes are prepared
  ansible.builtin.assert:
    that: groups[quorate_group] | difference(ansible_play_batch) | length == 0
    fail_msg: A host of the group {{ quorate_group }} has failed, so the cluster was not changed.
    quiet: true

- name: Sort the nodes
  ansible.builtin.set_fact:
    quorate_members: "{{ quorate_old | map(attribute='host') | list }}"
    # The node that creates the cluster if there is none, and runs the commands for the cluster
    quorate_contact: >-
      {{ ((quorate_old or quorate_nodes) | sort(attribute='is_witness') | first).host }}
  vars:
    quorate_nodes: "{{ groups[quorate_group] | map('extract', hostvars, 'quorate_node') | list }}"
    quorate_old: "{{ quorate_nodes | selectattr('is_member') | list }}"

- name: Upgrade the members, one at a time
  ansible.builtin.include_tasks: upgrade.yml
  loop: "{{ quorate_members }}"
  loop_control: { loop_var: quorate_target }
  when: >-
    hostvars[quorate_target].quorate_node.needs_package
    or (hostvars[quorate_target].quorate_outdated.stdout | from_json).services | length > 0

- name: Create the cluster
  ansible.builtin.include_tasks: init.yml
  when: quorate_members | length == 0

- name: Add the new nodes, one at a time
  ansible.builtin.include_tasks: join.yml
  loop: "{{ groups[quorate_group] }}"
  loop_control: { loop_var: quorate_target }
  when: quorate_target not in quorate_members + [quorate_contact]

- name: Share secrets and files
  ansible.builtin.include_tasks: share.yml
  when: quorate_shared_secrets | length + quorate_shared_files | length > 0

- name: Configure the cluster
  ansible.builtin.include_tasks: configure.yml
  when: quorate_configuration | trim | length > 0
