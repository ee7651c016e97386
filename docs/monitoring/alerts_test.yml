# Data that make each alert fire, and nothing else: promtool test rules alerts_test.yml
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - name: RedisCommandsFail, every write is refused because the memory is full
    interval: 15s
    input_series:
      - { series: 'redis_native_errors_total{instance="app",client="1",code="OOM"}', values: '0x40 0+15x100' }
      - { series: 'redis_native_commands_total{instance="app",client="1"}', values: '0+1500x140' }
    promql_expr_test:
      - { expr: &firing 'group by (alertname) (ALERTS{alertstate="firing"})', eval_time: 9m, exp_samples: [] }
      - { expr: *firing, eval_time: 12m, exp_samples: [{ labels: '{alertname="RedisCommandsFail"}', value: 1 }] }
  - name: RedisCommandsFail, for a moment and with a new code
    interval: 15s
    input_series:
      - { series: 'redis_native_errors_total{instance="app",client="1",code="BUSY"}', values: '_x40 200x80' }
      - { series: 'redis_native_commands_total{instance="app",client="1"}', values: '0+1500x120' }
    promql_expr_test:
      - { expr: *firing, eval_time: 11m, exp_samples: [{ labels: '{alertname="RedisCommandsFail"}', value: 1 }] }
      - { expr: *firing, eval_time: 20m, exp_samples: [] }
  - name: RedisManyCommandsFail, each fifth command is unknown to the server
    interval: 15s
    input_series:
      - { series: 'redis_native_errors_total{instance="app",client="1",code="ERR"}', values: '0x40 0+20x100' }
      - { series: 'redis_native_commands_total{instance="app",client="1"}', values: '0+100x140' }
    promql_expr_test:
      - { expr: *firing, eval_time: 9m, exp_samples: [] }
      - { expr: *firing, eval_time: 20m, exp_samples: [{ labels: '{alertname="RedisManyCommandsFail"}', value: 1 }] }
  - name: RedisCommandsWait, the server does not answer
    interval: 15s
    input_series:
      - { series: 'redis_native_oldest_command_seconds{instance="app",client="1"}', values: '0x40 0+15x8 0x40' }
    promql_expr_test:
      - { expr: *firing, eval_time: 9m, exp_samples: [] }
      - { expr: *firing, eval_time: 11m, exp_samples: [{ labels: '{alertname="RedisCommandsWait"}', value: 1 }] }
      - { expr: *firing, eval_time: 20m, exp_samples: [] }
  - name: RedisOutcomeUnknown, a connection was lost before the reply
    interval: 15s
    input_series:
      - { series: 'redis_native_errors_total{instance="app",client="1",code="ERR_REDIS_MAYBE_EXECUTED"}', values: '0x40 3x80' }
      - { series: 'redis_native_commands_total{instance="app",client="1"}', values: '0+1500x120' }
    promql_expr_test:
      - { expr: *firing, eval_time: 9m, exp_samples: [] }
      - { expr: *firing, eval_time: 12m, exp_samples: [{ labels: '{alertname="RedisOutcomeUnknown"}', value: 1 }] }
      - { expr: *firing, eval_time: 20m, exp_samples: [] }
  - name: RedisWritesPossiblyLost
    interval: 15s
    input_series:
      - { series: 'redis_native_possibly_lost_writes_total{instance="app",client="1"}', values: '0x40 12x80' }
    promql_expr_test:
      - { expr: *firing, eval_time: 9m, exp_samples: [] }
      - { expr: *firing, eval_time: 12m, exp_samples: [{ labels: '{alertname="RedisWritesPossiblyLost"}', value: 1 }] }
  - name: RedisSlow, one command in ten takes half a second
    interval: 15s
    input_series:
      - { series: 'redis_native_command_duration_seconds_bucket{instance="app",client="1",le="0.25"}', values: '0+90x80' }
      - { series: 'redis_native_command_duration_seconds_bucket{instance="app",client="1",le="0.5"}', values: '0+100x80' }
      - { series: 'redis_native_command_duration_seconds_bucket{instance="app",client="1",le="+Inf"}', values: '0+100x80' }
    promql_expr_test:
      - { expr: *firing, eval_time: 4m, exp_samples: [] }
      - { expr: *firing, eval_time: 10m, exp_samples: [{ labels: '{alertname="RedisSlow"}', value: 1 }] }
  - name: RedisUnreachable, one client has lost its connection, and another was never used
    interval: 15s
    input_series:
      - { series: 'redis_native_ready{instance="app",client="1"}', values: '1x40 0x40' }
      - { series: 'redis_native_ready{instance="app",client="2"}', values: '0x80' }
      - { series: 'redis_native_state{instance="app",client="2",state="idle"}', values: '1x80' }
    promql_expr_test:
      - { expr: *firing, eval_time: 9m, exp_samples: [] }
      - { expr: *firing, eval_time: 12m, exp_samples: [{ labels: '{alertname="RedisUnreachable"}', value: 1 }] }
  - name: RedisSentinelUnreachable, one of three is down
    interval: 15s
    input_series:
      - { series: 'redis_native_sentinels_known{instance="app",client="1"}', values: '3x80' }
      - { series: 'redis_native_sentinels_reached{instance="app",client="1"}', values: '3x40 2x40' }
    promql_expr_test:
      - { expr: *firing, eval_time: 14m, exp_samples: [] }
      - { expr: *firing, eval_time: 16m, exp_samples: [{ labels: '{alertname="RedisSentinelUnreachable"}', value: 1 }] }
  - name: RedisCertificateExpires, the server certificate has 30 days left after one hour
    interval: 1m
    input_series:
      - { series: 'redis_native_certificate_expiry_seconds{instance="app",client="1",kind="server"}', values: '2595600-60x240' }
    promql_expr_test:
      - { expr: *firing, eval_time: 170m, exp_samples: [] }
      - { expr: *firing, eval_time: 190m, exp_samples: [{ labels: '{alertname="RedisCertificateExpires"}', value: 1 }] }
  - name: RedisFailover
    interval: 15s
    input_series:
      - { series: 'redis_native_failovers_total{instance="app",client="1",outcome="followed"}', values: '0x40 1x80' }
    promql_expr_test:
      - { expr: *firing, eval_time: 9m, exp_samples: [] }
      - { expr: *firing, eval_time: 12m, exp_samples: [{ labels: '{alertname="RedisFailover"}', value: 1 }] }
