# Shares the secrets and files, before a resource can need them.
- name: Report the secrets and files
  ansible.builtin.debug:
    msg: Would share {{ (quorate_shared_secrets | list + quorate_shared_files | list) | join(', ') }}
  changed_when: true
  when: ansible_check_mode and quorate_members | length == 0

- name: Share the secrets and files
  when: not ansible_check_mode or quorate_members | length > 0
  delegate_to: "{{ quorate_contact }}"
  check_mode: false
  vars:
    quorate_flags: --output-as json {{ '--dry-run' if ansible_check_mode else '' }}
  block:
    - name: Run quorate secret set
      ansible.builtin.command:
        cmd: quorate secret set {{ item }} {{ quorate_flags }}
        stdin: "{{ quorate_shared_secrets[item] | string }}"
      loop: "{{ quorate_shared_secrets | list }}"
      register: quorate_set
      no_log: true
      changed_when: (quorate_set.stdout | default('{}', true) | from_json).changed | default(false)
      failed_when: false

    # Ansible passes only text to a command
    - name: Run quorate file push
      ansible.builtin.shell:
        cmd: >-
          base64 -d | quorate file push {{ item | quote }} --stdin {{ quorate_flags }}
          --owner {{ quorate_spec.owner | default('root') | quote }}
          --group {{ quorate_spec.group | default('root') | quote }}
          --mode {{ quorate_spec.mode | default('0644') | quote }}
          {{ '' if quorate_base64 else '--force' }}
        stdin: "{{ quorate_base64 }}"
      loop: "{{ quorate_shared_files | list }}"
      vars:
        quorate_spec: "{{ quorate_shared_files[item] }}"
        quorate_base64: >-
          {{ (lookup('ansible.builtin.file', quorate_spec.src, rstrip=false)
          if 'src' in quorate_spec else quorate_spec.content | string) | b64encode }}
      register: quorate_push
      no_log: true
      changed_when: (quorate_push.stdout | default('{}', true) | from_json).changed | default(false)
      failed_when: false

    # No output has a value or content. A warning may name a fence device that refuses a secret.
    - name: Show the results
      ansible.builtin.debug:
        msg: >-
          {{ quorate_runs | map(attribute='stdout') | select | map('from_json')
          | map(attribute='said', default=[]) | flatten
          + quorate_runs | map(attribute='stderr_lines') | flatten }}
      vars:
        quorate_runs: "{{ quorate_set.results + quorate_push.results }}"
      failed_when: quorate_runs | map(attribute='rc') | select | list | length > 0
