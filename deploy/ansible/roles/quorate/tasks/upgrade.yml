# Upgrades the member quorate_target.
- name: Wait for a healthy cluster before upgrading {{ quorate_target }}
  ansible.builtin.command: quorate wait healthy --timeout {{ quorate_health_timeout | quote }}
  delegate_to: "{{ quorate_target }}"
  changed_when: false

- name: Install the package on {{ quorate_target }}
  ansible.builtin.include_tasks: install.yml
  when: hostvars[quorate_target].quorate_node.needs_package

- name: Report the restart on {{ quorate_target }}
  ansible.builtin.debug:
    msg: Would restart the services of {{ quorate_target }}
  changed_when: true
  when: ansible_check_mode

- name: Restart the services of {{ quorate_target }}
  ansible.builtin.command: quorate upgrade restart
  delegate_to: "{{ quorate_target }}"
  changed_when: true

- name: Wait for a healthy cluster after upgrading {{ quorate_target }}
  ansible.builtin.command: quorate wait healthy --timeout {{ quorate_health_timeout | quote }}
  delegate_to: "{{ quorate_target }}"
  changed_when: false
