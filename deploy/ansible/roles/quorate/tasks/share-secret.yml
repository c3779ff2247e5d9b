# Sets the secret quorate_name, unless it has that value. quorate_listed has its entry, if any.
- name: Share the secret
  delegate_to: "{{ quorate_contact }}"
  vars:
    quorate_is_current: >-
      {{ quorate_comparison.rc == 0 and hostvars[quorate_contact].quorate_view.node | default('')
      in quorate_listed | map(attribute='storedOn') | flatten }}
  block:
    # No command prints a value
    - name: Compare the node's copy of {{ quorate_name }}
      ansible.builtin.command:
        argv: [cmp, --silent, "-", "/var/lib/quorate/secrets/{{ quorate_name }}"]
        stdin: "{{ quorate_shared_secrets[quorate_name] | string }}"
      register: quorate_comparison
      check_mode: false
      no_log: true
      changed_when: false
      failed_when: false

    - name: Report the secret {{ quorate_name }}
      ansible.builtin.debug:
        msg: Would set the secret {{ quorate_name }}
      changed_when: true
      when: ansible_check_mode and not quorate_is_current | bool

    - name: Set the secret
      when: not ansible_check_mode and not quorate_is_current | bool
      block:
        - name: Run quorate secret set {{ quorate_name }}
          ansible.builtin.command:
            argv: [quorate, secret, set, "{{ quorate_name }}"]
            stdin: "{{ quorate_shared_secrets[quorate_name] | string }}"
          register: quorate_set
          no_log: true
          changed_when: quorate_set.rc == 0
          failed_when: false

        # The warnings name a fence device that refuses the value
        - name: Show the result of quorate secret set
          ansible.builtin.debug:
            msg: "{{ quorate_set.stdout_lines + quorate_set.stderr_lines }}"
          failed_when: quorate_set.rc != 0
