# Installs the package on quorate_target. That neither starts nor restarts a Quorate service.
- name: Report the installation on {{ quorate_target }}
  ansible.builtin.debug:
    msg: Would install {{ hostvars[quorate_target].quorate_node.package | basename }}
  changed_when: true
  when: ansible_check_mode

- name: Install the package
  when: not ansible_check_mode
  delegate_to: "{{ quorate_target }}"
  vars:
    quorate_source: "{{ hostvars[quorate_target].quorate_node.package }}"
    quorate_copy: /var/cache/{{ '' if quorate_is_rpm | bool else 'apt/' }}{{ quorate_source | basename }}
    quorate_is_rpm: "{{ quorate_source is search('[.]rpm$') }}"
  block:
    - name: Copy the package
      ansible.builtin.copy:
        src: "{{ quorate_source }}"
        dest: "{{ quorate_copy }}"
        mode: "0644"
      diff: false

    - name: Update the package lists
      ansible.builtin.command: apt-get --quiet update
      changed_when: true
      when: not quorate_is_rpm | bool

    # The apt module would need python3-apt, and install the file with dpkg instead of apt
    - name: Run apt-get install
      ansible.builtin.command: >-
        apt-get --quiet --yes --no-remove -o DPkg::Lock::Timeout=300
        {{ '--allow-downgrades' if quorate_allow_downgrade | bool else '' }}
        install {{ quorate_copy | quote }}
      environment:
        DEBIAN_FRONTEND: noninteractive
      changed_when: true
      when: not quorate_is_rpm | bool

    - name: Install the RPM
      ansible.builtin.script: >-
        install-rpm.sh {{ quorate_copy | quote }}
        {{ '--allow-downgrade' if quorate_allow_downgrade | bool else '' }}
      when: quorate_is_rpm | bool
  always:
    - name: Remove the copy
      ansible.builtin.file: { path: "{{ quorate_copy }}", state: absent }
