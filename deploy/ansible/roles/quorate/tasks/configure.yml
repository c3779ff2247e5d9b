# Applies quorate_configuration as one atomic change.
- name: Report the configuration
  ansible.builtin.debug:
    msg: Would apply the configuration. It can be compared only when all nodes have joined.
  changed_when: true
  when: ansible_check_mode and quorate_members != groups[quorate_group]

- name: Apply the configuration
  when: not ansible_check_mode or quorate_members == groups[quorate_group]
  delegate_to: "{{ quorate_contact }}"
  vars:
    quorate_result: "{{ quorate_load.stdout | from_json }}"
    quorate_differs: >-
      {{ quorate_load.rc == 0 and (quorate_result.configuration | length > 0
      if ansible_check_mode else quorate_result.cib is not none) }}
  block:
    - name: Run quorate configure load update
      ansible.builtin.command:
        cmd: >-
          quorate configure load update - --output-as json
          {{ '--dry-run' if ansible_check_mode else '' }}
        stdin: "{{ quorate_configuration }}"
      register: quorate_load
      check_mode: false
      no_log: true # the configuration may contain passwords
      changed_when: quorate_differs | bool
      failed_when: false

    - name: Check the result of quorate configure
      ansible.builtin.assert:
        that: quorate_load.rc == 0
        fail_msg: "{{ quorate_load.stderr | default('') or quorate_load.msg | default('') }}"
        quiet: true

    # The command names the parameters that change, but not their values
    - name: Show the changes and warnings
      ansible.builtin.debug:
        msg: >-
          {{ quorate_load.stderr_lines + (quorate_result.configuration + quorate_result.changes
          if ansible_check_mode else quorate_result.said) }}
      when: quorate_load is changed

    - name: Wait for a healthy cluster
      ansible.builtin.command: quorate wait healthy --timeout {{ quorate_health_timeout | quote }}
      changed_when: false
      when: quorate_load is changed
