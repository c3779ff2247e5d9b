# Writes quorate_path on one node, and pushes it. quorate_listed has its entry, if any.
- name: Share the file
  delegate_to: "{{ quorate_contact }}"
  vars:
    quorate_spec: "{{ quorate_shared_files[quorate_path] }}"
    quorate_kept: /var/backups/quorate{{ quorate_path }}
    quorate_edited: >-
      {{ quorate_listed | map(attribute='nodes') | flatten
      | selectattr('state', 'equalto', 'differs') | map(attribute='node') | list }}
  block:
    - name: Compare {{ quorate_path }}
      ansible.builtin.copy: &file
        dest: "{{ quorate_path }}"
        src: "{{ quorate_spec.src | default(omit) }}"
        content: "{{ quorate_spec.content | string if 'content' in quorate_spec else omit }}"
        owner: "{{ quorate_spec.owner | default('root') }}"
        group: "{{ quorate_spec.group | default('root') }}"
        mode: "{{ quorate_spec.mode | default('0644') }}"
      register: quorate_comparison
      check_mode: true
      diff: false
      no_log: true
      ignore_errors: true

    - name: Check the comparison of {{ quorate_path }}
      ansible.builtin.assert:
        that: quorate_comparison is not failed
        fail_msg: "{{ quorate_comparison.msg | default('') }}"
        quiet: true

    # If the contact already has the wanted file, an earlier run was interrupted before its push
    - name: Require that no node has changed {{ quorate_path }}
      ansible.builtin.assert:
        that: quorate_edited | difference(quorate_excused) | length == 0
        fail_msg: >-
          {{ quorate_path }} was changed on {{ quorate_edited | join(', ') }}. See
          `quorate file diff`, take what you need into the playbook, and run
          `quorate file restore {{ quorate_path }}`.
        quiet: true
      vars:
        quorate_excused: >-
          {{ [] if quorate_comparison is changed
          else [hostvars[quorate_contact].quorate_view.node | default('')] }}

    - name: Report the push of {{ quorate_path }}
      ansible.builtin.debug:
        msg: Would push {{ quorate_path }}
      changed_when: quorate_comparison is not changed
      when: >-
        ansible_check_mode
        and (quorate_comparison is changed or not quorate_listed or quorate_edited | length > 0)

    - name: Write and push the file
      when: not ansible_check_mode
      vars:
        quorate_is_refused: "{{ 'files' not in quorate_push.stdout | default('{}', true) | from_json }}"
      block:
        - name: Write the file
          when: quorate_comparison is changed
          block:
            - name: Look for {{ quorate_path }}
              ansible.builtin.stat: { path: "{{ quorate_path }}", get_checksum: false, get_mime: false }
              register: quorate_old_file

            - name: Require a regular file
              ansible.builtin.assert:
                that: quorate_old_file.stat.isreg | default(true)
                fail_msg: "{{ quorate_path }} is not a regular file. For a link, name its target."
                quiet: true

            - name: Create the directory for the old file
              ansible.builtin.file: { path: "{{ quorate_kept | dirname }}", state: directory, mode: "0700" }
              when: quorate_old_file.stat.exists

            - name: Keep the old {{ quorate_path }}
              ansible.builtin.command:
                argv: [cp, -aT, --backup=numbered, "{{ quorate_path }}", "{{ quorate_kept }}"]
              changed_when: true
              when: quorate_old_file.stat.exists

            - name: Write {{ quorate_path }}
              ansible.builtin.copy: *file
              diff: false
              no_log: true

        - name: Run quorate file push {{ quorate_path }}
          ansible.builtin.command:
            argv: [quorate, file, push, "{{ quorate_path }}", --output-as, json]
          register: quorate_push
          changed_when: not quorate_is_refused | bool and (quorate_push.stdout | from_json).files[0].changed
          failed_when: false

        - name: Undo the write of a refused file
          ansible.builtin.command:
            argv: >-
              {{ ['cp', '-aT', '--remove-destination', quorate_kept, quorate_path]
              if quorate_old_file.stat.exists else ['rm', quorate_path] }}
          changed_when: true
          when: quorate_comparison is changed and quorate_is_refused | bool

        - name: Check the result of quorate file push
          ansible.builtin.assert:
            that: quorate_push.rc == 0
            fail_msg: "{{ quorate_push.stderr or (quorate_push.stdout | from_json).said }}"
            quiet: true
