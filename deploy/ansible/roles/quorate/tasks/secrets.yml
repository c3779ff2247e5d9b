- name: Create the directory for secrets
  ansible.builtin.file:
    path: /etc/quorate/secrets
    state: directory
    owner: root
    group: root
    mode: "0700"

- name: Write the secrets
  ansible.builtin.copy:
    content: "{{ quorate_secrets[item] }}\n"
    dest: /etc/quorate/secrets/{{ item }}
    owner: root
    group: root
    mode: "0600"
  loop: "{{ quorate_secrets | list }}"
  no_log: true
  diff: false
