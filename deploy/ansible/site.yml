# An example: docs/recipes/ansible.md explains it.
- name: Run a Quorate cluster
  hosts: quorate
  become: true
  gather_facts: false
  vars_files:
    - secrets.yml # sets pdu_community; create it with `ansible-vault create secrets.yml`
  roles:
    - role: quorate
      vars:
        quorate_cluster: web
        quorate_package: quorate_*.deb
        quorate_configuration: "{{ lookup('ansible.builtin.file', 'web.crm') }}"
        quorate_shared_secrets:
          pdu: "{{ pdu_community }}"
        quorate_shared_files:
          /etc/motd: { src: motd }
