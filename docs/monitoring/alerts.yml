# Prometheus rules for the metrics of @jambonz/redis-native. README.md beside this file says what to do about each;
# alerts_test.yml has data that make each one fire: promtool test rules alerts_test.yml
groups:
  - name: what callers feel
    rules:
      - alert: RedisCommandsFail
        # Without the codes of commands that are wrong themselves, and of outcomes that are unknown (below).
        # The second half is for a code that an app has for the first time, in which increase() sees no rise.
        expr: >-
          sum by (instance, code) (increase(redis_native_errors_total{code!~"ERR|_OTHER|WRONGTYPE|NOSCRIPT|BUSYGROUP|EXECABORT|ERR_REDIS_MAYBE_EXECUTED|ERR_REDIS_CLOSED"}[5m])) > 0
          or sum by (instance, code) (redis_native_errors_total{code!~"ERR|_OTHER|WRONGTYPE|NOSCRIPT|BUSYGROUP|EXECABORT|ERR_REDIS_MAYBE_EXECUTED|ERR_REDIS_CLOSED"}
          unless redis_native_errors_total offset 5m and ignoring (code) redis_native_commands_total offset 5m) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }}: commands fail with {{ $labels.code }}"
          runbook_url: https://github.com/jambonz/redis-native/blob/HEAD/docs/monitoring/README.md#rediscommandsfail
      - alert: RedisManyCommandsFail
        expr: >-
          sum by (instance) (rate(redis_native_errors_total[5m])) / sum by (instance) (rate(redis_native_commands_total[5m])) > 0.1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of the commands fail"
          runbook_url: https://github.com/jambonz/redis-native/blob/HEAD/docs/monitoring/README.md#redismanycommandsfail
      - alert: RedisCommandsWait
        expr: max by (instance) (redis_native_oldest_command_seconds) > 5
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }}: a command has waited for {{ $value | humanizeDuration }}"
          runbook_url: https://github.com/jambonz/redis-native/blob/HEAD/docs/monitoring/README.md#rediscommandswait
      - alert: RedisOutcomeUnknown
        expr: sum by (instance) (increase(redis_native_errors_total{code="ERR_REDIS_MAYBE_EXECUTED"}[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: commands lost their connection, and may have been executed"
          runbook_url: https://github.com/jambonz/redis-native/blob/HEAD/docs/monitoring/README.md#redisoutcomeunknown
      - alert: RedisWritesPossiblyLost
        # Without Sentinels, each restart or replacement of the server counts as one, also a planned one.
        expr: sum by (instance) (increase(redis_native_possibly_lost_writes_total[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: the master was replaced or has restarted, and may lack acknowledged writes"
          runbook_url: https://github.com/jambonz/redis-native/blob/HEAD/docs/monitoring/README.md#rediswritespossiblylost
      - alert: RedisSlow
        expr: >-
          histogram_quantile(0.99, sum by (instance, le) (rate(redis_native_command_duration_seconds_bucket[5m]))) > 0.25
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: 1 % of the commands take longer than 250 ms"
          runbook_url: https://github.com/jambonz/redis-native/blob/HEAD/docs/monitoring/README.md#redisslow
  - name: causes
    rules:
      - alert: RedisUnreachable
        # A client that is idle was never told to connect.
        expr: redis_native_ready == 0 unless ignoring (state) redis_native_state{state="idle"}
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }}: no connection to a Redis master for 30 s"
          runbook_url: https://github.com/jambonz/redis-native/blob/HEAD/docs/monitoring/README.md#redisunreachable
      - alert: RedisSentinelUnreachable
        expr: min by (instance) (redis_native_sentinels_reached - redis_native_sentinels_known) < 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: a Sentinel has not answered for 5 minutes"
          runbook_url: https://github.com/jambonz/redis-native/blob/HEAD/docs/monitoring/README.md#redissentinelunreachable
      - alert: RedisCertificateExpires
        # An app notices a renewed certificate within an hour.
        expr: min by (instance, kind) (redis_native_certificate_expiry_seconds) < 2592000
        for: 2h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: a {{ $labels.kind }} certificate expires in {{ $value | humanizeDuration }}"
          runbook_url: https://github.com/jambonz/redis-native/blob/HEAD/docs/monitoring/README.md#rediscertificateexpires
      - alert: RedisFailover
        expr: increase(redis_native_failovers_total{outcome="followed"}[5m]) > 0
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.instance }}: the master has changed"
          runbook_url: https://github.com/jambonz/redis-native/blob/HEAD/docs/monitoring/README.md#redisfailover
