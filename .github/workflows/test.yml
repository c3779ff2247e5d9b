name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    # The tests run against Debian's programs
    container:
      image: debian:12
      # Tests wait for killed processes to disappear, so process 1 must reap orphans
      options: --init
    steps:
      - name: Install git, npm and what Node.js 26 needs
        run: apt-get update && apt-get install -y git npm libatomic1 procps
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Run npm test as an ordinary user
        run: |
          useradd --create-home tester
          cp -a . /home/tester/quorate
          chown -R tester: /home/tester/quorate
          su --login tester --command 'cd quorate && npm test'
