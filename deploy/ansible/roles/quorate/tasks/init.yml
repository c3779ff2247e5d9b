# Creates the cluster on quorate_contact. No node is a member.
- name: Require a node that can create the cluster
  ansible.builtin.assert:
    that: not hostvars[quorate_contact].quorate_node.is_witness
    fail_msg: All nodes have quorate_witness, but a witness cannot create a cluster.
    quiet: true

- name: Report the new cluster
  ansible.builtin.debug:
    msg: Would create the cluster {{ quorate_cluster }} on {{ quorate_contact }}
  changed_when: true
  when: ansible_check_mode

- name: Create the cluster
  when: not ansible_check_mode
  delegate_to: "{{ quorate_contact }}"
  block:
    - name: Run quorate init
      ansible.builtin.command:
        argv: >-
          {{ ['quorate', 'init', '--cluster', quorate_cluster]
          + hostvars[quorate_contact].quorate_node.options }}
      register: quorate_init
      no_log: true # it prints a join token
      changed_when: true
      failed_when: false

    - name: Check the result of quorate init
      ansible.builtin.assert:
        that: quorate_init.rc == 0
        fail_msg: "{{ quorate_init.stderr | default('') or quorate_init.msg | default('') }}"
        quiet: true

    - name: Revoke the token that quorate init has created
      ansible.builtin.command: quorate token revoke --all
      changed_when: true
