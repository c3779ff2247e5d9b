# Runs a Quorate node on each machine labelled quorate=node. See docs/recipes/kubernetes.md.
# Create a ConfigMap with quorate.yaml and a Secret with cluster.key first.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: quorate
  labels: { app.kubernetes.io/name: quorate }
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: quorate }
  # Upgrade by deleting the pods by hand, one at a time.
  updateStrategy: { type: OnDelete }
  template:
    metadata:
      labels: { app.kubernetes.io/name: quorate }
    spec:
      nodeSelector: { quorate: node }
      tolerations: [ { operator: Exists } ] # never evict the pod for a taint
      priorityClassName: system-node-critical
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 600 # time for the node to leave the cluster
      containers:
        - name: quorate
          image: quorate-agents:0.9.0
          env:
            # Name the Quorate node after the machine, not the pod.
            - name: QUORATE_NODE
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
          # Without a request, one busy pod starves the node until it is fenced. A limit would too.
          resources:
            requests: { cpu: 500m, memory: 512Mi }
          securityContext:
            capabilities: { add: [ NET_ADMIN, NET_RAW, SYS_NICE, IPC_LOCK ] } # to manage IP addresses, and to stay responsive on a busy machine
          readinessProbe: # no livenessProbe: see docs/recipes/kubernetes.md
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
        # Keep the data on the host: a node that loses its data must be replaced.
        - name: data
          hostPath: { path: /var/lib/quorate, type: DirectoryOrCreate }
        - name: bus
          hostPath: { path: /var/lib/quorate-nats, type: DirectoryOrCreate }
