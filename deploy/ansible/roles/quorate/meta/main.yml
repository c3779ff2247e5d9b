galaxy_info:
  author: The Quorate authors
  description: Installs, configures and upgrades a Quorate cluster
  license: Apache-2.0
  min_ansible_version: "2.14"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: EL
      versions: ["8", "9", "10"]
    - name: SLES
      versions: ["15", "16"]
dependencies: []
