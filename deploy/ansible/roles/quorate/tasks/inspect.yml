# Changes nothing. Sets the fact quorate_node, and ends the play unless the state of every node is
# known and all members belong to one cluster.
- name: Check the variables
  ansible.builtin.assert:
    that:
      - inventory_hostname in groups[quorate_group] | default([])
      - quorate_files | length == 1
      - quorate_files[0] | basename is match('quorate_[^_]+_[^_]+[.]deb$|quorate-[^-]+-[^-]+[.]rpm$')
      - quorate_secrets is mapping
      - quorate_secrets | reject('match', '[A-Za-z0-9][A-Za-z0-9_.-]*$') | list | length == 0
      - quorate_node_options is not string
    fail_msg: >-
      Expected a host of the group {{ quorate_group }}, exactly one file
      quorate_VERSION_ARCHITECTURE.deb or quorate-VERSION-1.x86_64.rpm for quorate_package (found:
      {{ quorate_files }}), file names as the keys of quorate_secrets, and a list in
      quorate_node_options.
    quiet: true
  vars:
    quorate_files: "{{ query('ansible.builtin.fileglob', quorate_package) }}"

- name: Check the shared secrets and files
  ansible.builtin.assert:
    that:
      - quorate_shared_secrets is mapping
      - quorate_shared_secrets | reject('match', '[A-Za-z0-9][A-Za-z0-9_.-]*$') | list | length == 0
      - quorate_shared_secrets.values() | select('in', ['', none]) | list | length == 0
      - quorate_shared_files is mapping
      - quorate_shared_files | reject('match', '/.*[^/]$') | list | length == 0
      - quorate_shared_files.values() | reject('mapping') | list | length == 0
      - >-
        quorate_shared_files.values() | map('list') | map('intersect', ['src', 'content'])
        | map('length') | reject('equalto', 1) | list | length == 0
      # A misspelled `mode` would make a private file readable
      - >-
        quorate_shared_files.values() | map('list') | flatten
        | difference(['src', 'content', 'owner', 'group', 'mode']) | length == 0
      # YAML reads an unquoted 0640 as 416, which a template passes on as the mode 0416
      - >-
        quorate_shared_files.values() | selectattr('mode', 'defined')
        | rejectattr('mode', 'string') | list | length == 0
    fail_msg: >-
      Expected file names with values in quorate_shared_secrets, and absolute paths in
      quorate_shared_files, each with src or content, and optionally owner, group and a quoted mode.
    quiet: true

- name: Look for the node's configuration file
  ansible.builtin.stat: { path: /etc/quorate/quorate.yaml, get_checksum: false, get_mime: false }
  register: quorate_config_file

- name: Look for the node's data
  ansible.builtin.stat: { path: /var/lib/quorate/policy-engine, get_mime: false }
  register: quorate_store

- name: Read the installed version
  ansible.builtin.command:
    argv: "{{ quorate_version_queries[quorate_file | splitext | last] }}"
  vars:
    quorate_file: "{{ query('ansible.builtin.fileglob', quorate_package) | first }}"
    quorate_version_queries:
      .deb: [dpkg-query, --show, "--showformat=${db:Status-Status} ${Version}", quorate]
      .rpm: [rpm, --query, "--queryformat=installed %{VERSION}", quorate]
  register: quorate_installed
  check_mode: false
  changed_when: false
  failed_when: quorate_installed.rc not in [0, 1] # 1: the package is unknown

- name: Record the node's state
  ansible.builtin.set_fact:
    quorate_node:
      host: "{{ inventory_hostname }}"
      is_member: "{{ quorate_config_file.stat.exists or quorate_store.stat.exists }}"
      is_witness: "{{ quorate_witness | bool }}"
      options: "{{ quorate_node_options }}"
      package: "{{ quorate_file }}"
      needs_package: "{{ quorate_installed.stdout != 'installed ' ~ quorate_version }}"
  vars:
    quorate_version: "{{ (quorate_file | basename).split('_' if quorate_file is search('deb$') else '-')[1] }}"
    quorate_file: "{{ query('ansible.builtin.fileglob', quorate_package) | first }}"

# A node that was not inspected may hold the cluster, and `quorate init` would create a second one
- name: Require all nodes
  ansible.builtin.assert:
    that: quorate_missing | length == 0
    fail_msg: >-
      Nothing was changed, because the state of {{ quorate_missing | sort | join(', ') }} is
      unknown. All hosts of the group {{ quorate_group }} must be reachable, and in the play:
      use neither --limit nor serial.
    quiet: true
  vars:
    quorate_missing: "{{ groups[quorate_group] | difference(ansible_play_batch) }}"

- name: Inspect the members
  when: quorate_node.is_member
  any_errors_fatal: true
  block:
    - name: Read the cluster's status
      ansible.builtin.command: quorate status --output-as json
      register: quorate_status
      check_mode: false
      changed_when: false
      failed_when: false

    - name: Require that the node runs
      ansible.builtin.assert:
        that: quorate_status.rc == 0
        fail_msg: >-
          Nothing was changed, because {{ inventory_hostname }} has the files of a cluster node, but
          does not report a status: {{ quorate_status.stderr | default('') or quorate_status.msg }}.
          Run `systemctl start quorate.target` there, or repeat an interrupted `quorate init` or
          `quorate join`.
        quiet: true

    - name: Record the node's view of the cluster
      ansible.builtin.set_fact:
        quorate_view:
          cluster: "{{ quorate_reported.cluster }}"
          node: "{{ quorate_reported.node }}"
          nodes: "{{ quorate_reported.nodes | map(attribute='name') | list }}"
          has_quorum: "{{ quorate_reported.haveQuorum }}"
      vars:
        quorate_reported: "{{ quorate_status.stdout | from_json }}"

    - name: Require one cluster with quorum
      ansible.builtin.assert:
        that:
          - quorate_view.cluster == quorate_cluster
          - quorate_view.has_quorum
          - quorate_names | difference(quorate_view.nodes) | length == 0
        fail_msg: >-
          Nothing was changed. Expected the cluster {{ quorate_cluster }} with quorum and the nodes
          {{ quorate_names | join(', ') }}, but {{ inventory_hostname }} is in the cluster
          {{ quorate_view.cluster }} {{ 'with' if quorate_view.has_quorum else 'without' }} quorum
          and with the nodes {{ quorate_view.nodes | join(', ') }}. See `quorate status` there.
        quiet: true
      vars:
        quorate_names: >-
          {{ groups[quorate_group] | map('extract', hostvars, 'quorate_node')
          | selectattr('is_member') | map(attribute='host')
          | map('extract', hostvars, ['quorate_view', 'node']) | list }}

    # Finds the nodes on which an earlier run installed the package, and was interrupted
    - name: List the services that run another version than the installed one
      ansible.builtin.command: quorate upgrade restart --dry-run --output-as json
      register: quorate_outdated
      check_mode: false
      changed_when: false
      when: not quorate_node.needs_package
