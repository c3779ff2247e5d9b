quorate:
  hosts:
    node1: { ansible_host: 10.77.0.1 }
    node2: { ansible_host: 10.77.0.2 }
    node3: { ansible_host: 10.77.0.3 }
  vars:
    ansible_user: admin
    ansible_python_interpreter: /usr/bin/python3
