# Adds quorate_target to the cluster, with a token that is valid only meanwhile.
- name: Report the join of {{ quorate_target }}
  ansible.builtin.debug:
    msg: Would add {{ quorate_target }} to the cluster of {{ quorate_contact }}
  changed_when: true
  when: ansible_check_mode

- name: Create a join token for {{ quorate_target }}
  ansible.builtin.command: quorate token --hours 1 --output-as json
  delegate_to: "{{ quorate_contact }}"
  register: quorate_token
  no_log: true
  changed_when: true
  failed_when: false

- name: Check the result of quorate token
  ansible.builtin.assert:
    that: quorate_token.rc == 0
    fail_msg: "{{ quorate_token.stderr | default('') or quorate_token.msg | default('') }}"
    quiet: true
  when: not ansible_check_mode

- name: Add the node
  when: not ansible_check_mode
  vars:
    # quorate join HOST:PORT --token TOKEN
    quorate_words: "{{ (quorate_token.stdout | from_json).command.split() }}"
    quorate_joining: "{{ hostvars[quorate_target].quorate_node }}"
  block:
    - name: Run quorate join on {{ quorate_target }}
      ansible.builtin.command:
        argv: >-
          {{ ['quorate', 'join', quorate_words[2], '--token', '-'] + quorate_joining.options
          + (['--witness'] if quorate_joining.is_witness else []) }}
        stdin: "{{ quorate_words[4] }}"
      delegate_to: "{{ quorate_target }}"
      register: quorate_join
      no_log: true
      changed_when: true
      failed_when: false

    - name: Check the result of quorate join
      ansible.builtin.assert:
        that: quorate_join.rc == 0
        fail_msg: "{{ quorate_join.stderr | default('') or quorate_join.msg | default('') }}"
        quiet: true
  always:
    - name: Revoke the token
      ansible.builtin.command: quorate token revoke {{ (quorate_token.stdout | from_json).id }}
      delegate_to: "{{ quorate_contact }}"
      changed_when: true
