# A node of Quorate on each machine that has the label quorate=node: docs/kubernetes.md.
# quorate.yaml and cluster.key come from a ConfigMap and a Secret that you make.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: quorate
  labels: { app.kubernetes.io/name: quorate }
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: quorate }
  # You replace the nodes, one after the other
  updateStrategy: { type: OnDelete }
  template:
    metadata:
      labels: { app.kubernetes.io/name: quorate }
    spec:
      nodeSelector: { quorate: node }
      tolerations: [ { operator: Exists } ] # no taint ends it
      priorityClassName: system-node-critical
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 600 # the node leaves its cluster first
      containers:
        - name: quorate
          image: quorate-agents:0.4.0
          env:
            # A node is the machine, not the pod
            - name: QUORATE_NODE
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
          securityContext:
            capabilities: { add: [ NET_ADMIN, SYS_NICE, IPC_LOCK ] } # addresses; to stay responsive on a busy machine
          readinessProbe: # no livenessProbe: see docs/kubernetes.md
            exec: { command: [ /usr/lib/quorate-container/healthy, node ] }
            periodSeconds: 15
            timeoutSeconds: 30
          volumeMounts:
            - { name: configuration, mountPath: /etc/quorate, readOnly: true }
            - { name: data, mountPath: /var/lib/quorate }
            - { name: bus, mountPath: /var/lib/quorate-nats }
      volumes:
        - name: configuration
          projected:
            sources:
              - configMap: { name: quorate }
              - secret:
                  name: quorate
                  items: [ { key: cluster.key, path: keys/cluster.key, mode: 0400 } ]
        # On the machine: a node without its data must be replaced
        - name: data
          hostPath: { path: /var/lib/quorate, type: DirectoryOrCreate }
        - name: bus
          hostPath: { path: /var/lib/quorate-nats, type: DirectoryOrCreate }
