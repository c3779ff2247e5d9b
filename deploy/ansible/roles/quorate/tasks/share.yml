# Shares the secrets and files, before a resource can need them.
- name: Report the secrets and files
  ansible.builtin.debug:
    msg: Would share {{ (quorate_shared_secrets | list + quorate_shared_files | list) | join(', ') }}
  changed_when: true
  when: ansible_check_mode and quorate_members | length == 0

- name: Share the secrets and files
  when: not ansible_check_mode or quorate_members | length > 0
  block:
    - name: List what is shared
      ansible.builtin.command: quorate {{ item }} list --output-as json
      delegate_to: "{{ quorate_contact }}"
      loop: [secret, file]
      register: quorate_shared
      check_mode: false
      changed_when: false

    - name: Share the secrets
      ansible.builtin.include_tasks: share-secret.yml
      loop: "{{ quorate_shared_secrets | list }}"
      loop_control: { loop_var: quorate_name }
      vars:
        quorate_listed: >-
          {{ quorate_shared.results[0].stdout | from_json
          | selectattr('name', 'equalto', quorate_name) | list }}

    - name: Share the files
      ansible.builtin.include_tasks: share-file.yml
      loop: "{{ quorate_shared_files | list }}"
      loop_control: { loop_var: quorate_path }
      vars:
        quorate_listed: >-
          {{ quorate_shared.results[1].stdout | from_json
          | selectattr('path', 'equalto', quorate_path) | list }}
