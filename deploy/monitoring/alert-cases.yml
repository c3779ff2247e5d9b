# `promtool test rules alert-cases.yml`
rule_files: [ alerts.yml ]
evaluation_interval: 10s
tests:
  - name: one node is lost and cannot be fenced
    interval: 10s
    input_series:
      - { series: 'quorate_leader{job="web",instance="n1"}', values: "1x30" }
      - { series: 'quorate_leader{job="web",instance="n2"}', values: "0x30" }
      - series: 'ha_cluster_pacemaker_nodes{job="web",instance="n1",node="n3",status="unclean"}'
        values: "0x5 1x25"
      - series: 'ha_cluster_pacemaker_nodes{job="web",instance="n2",node="n3",status="unclean"}'
        values: "0x5 1x25"
    alert_rule_test:
      - { eval_time: 1m, alertname: QuorateNodeUnclean, exp_alerts: [] }
      - eval_time: 3m
        alertname: QuorateNodeUnclean
        exp_alerts:
          - exp_labels:
              { severity: critical, job: web, instance: n1, node: n3, status: unclean }
            exp_annotations:
              summary: "n3 is lost and not fenced: its resources cannot start elsewhere"
      - { eval_time: 3m, alertname: QuorateNoLeader, exp_alerts: [] }

  - name: no majority is left
    interval: 10s
    input_series:
      - { series: 'quorate_leader{job="web",instance="n1"}', values: "1x5 0x25" }
      - { series: 'quorate_leader{job="web",instance="n2"}', values: "0x30" }
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorateNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: web }
            exp_annotations:
              summary: "web has no leader: nothing is decided, and no failover happens"

  - name: alerts on one cut link, but not on the links of a node that is off
    interval: 10s
    input_series:
      - series: 'quorate_link_up{job="web",instance="n1",peer="n2",link="nats"}'
        values: "1x30"
      - series: 'quorate_link_up{job="web",instance="n1",peer="n2",link="udp:san"}'
        values: "1x5 0x25"
      - series: 'quorate_link_up{job="web",instance="n1",peer="n3",link="nats"}'
        values: "0x30"
      - series: 'quorate_link_up{job="web",instance="n1",peer="n3",link="udp:san"}'
        values: "0x30"
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorateLinkDown
        exp_alerts:
          - exp_labels:
              { severity: warning, job: web, instance: n1, peer: n2, link: "udp:san" }
            exp_annotations:
              summary: "n1 gets no heartbeats from n2 on udp:san, only on another link"

  - name: alerts on a silent Quorate node, but not on other scrape targets
    interval: 10s
    input_series:
      - { series: 'up{job="web",instance="n1"}', values: "1x5 0x25" }
      - { series: 'up{job="printers",instance="p1"}', values: "0x30" }
      - { series: 'quorate_feature_level{job="web",instance="n1"}', values: "4x5 _x25" }
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorateNodeSilent
        exp_alerts:
          - exp_labels: { severity: warning, job: web, instance: n1 }
            exp_annotations: { summary: "n1 of web is not serving metrics" }
