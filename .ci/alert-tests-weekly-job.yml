# Tests of LeaseholdJobNotSucceeding with a weekly job, run by .ci/alert-check. "1x5" is six samples of 1.
# Unless a case has another schedule, ticks are due at 24h, 192h, 360h and 528h. Values are epoch seconds.
rule_files: [../docs/prometheus-alerts.yml]
evaluation_interval: 1h
tests:
  - name: the second run hangs
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 86400x23 691200x167 1296000x167 1900800x167 2505600x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x24 86405x515
      - series: 'leasehold_singleton_running_tick_seconds{singleton="report", instance="a"}'
        values: 0x191 691200x348
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="b"}'
        values: 86400x23 691200x167 1296000x167 1900800x167 2505600x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="b"}'
        values: 0x540
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 362h, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 363h
        exp_alerts: &firing
          - exp_labels: {severity: critical, singleton: report}
            exp_annotations:
              summary: "Two ticks in a row of job report have not succeeded on any scraped instance"
              remedy: "If leasehold_singleton_running_tick_seconds shows an old tick, that run hangs: take a thread dump, restart its instance and give the job a timeout. Otherwise check the instances' logs for failed or cancelled ticks and crashes, and their health for a lost quorum."
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 373h, exp_alerts: *firing}

  - name: the holder crashes at every tick after the first, and is replaced
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 86400x23 691200x167 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x24 86405x166 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="b"}'
        values: _x193 1296000x166 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="b"}'
        values: _x193 0x166 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="c"}'
        values: _x361 1900800x166 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="c"}'
        values: _x361 0x166 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="d"}'
        values: _x529 2505600x11
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="d"}'
        values: _x529 0x11
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 362h, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 363h
        exp_alerts: *firing
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 373h, exp_alerts: *firing}

  - name: the holder leaves after a success, and no instance takes over
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 86400x23 691200x1 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x24 86405 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="b"}'
        values: 86400x23 691200x167 1296000x167 1900800x167 2505600x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="b"}'
        values: 0x540
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 362h, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 363h
        exp_alerts: *firing
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 373h, exp_alerts: *firing}

  - name: the quorum is lost after a success, and the next success resolves the alert
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 86400x23 691200x167 1296000x167 1900800x167 2505600x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x24 86405x515
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="b"}'
        values: 86400x23 691200x167 1296000x167 1900800x167 2505600x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="b"}'
        values: 0x528 1900805x11
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 362h, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 363h
        exp_alerts: *firing
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 528h, exp_alerts: *firing}
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 529h, exp_alerts: []}

  - name: the job has never succeeded
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 86400x23 691200x167 1296000x167 1900800x167 2505600x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x540
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 194h, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 195h
        exp_alerts: *firing
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 205h, exp_alerts: *firing}

  - name: one tick fails, and the next hangs
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 86400x23 691200x167 1296000x167 1900800x167 2505600x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x540
      - series: 'leasehold_singleton_running_tick_seconds{singleton="report", instance="a"}'
        values: 0x191 691200x348
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 360h, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 361h
        exp_alerts: *firing
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 371h, exp_alerts: *firing}

  - name: stopping a failing job resolves the alert
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 86400x23 691200x167 1296000x167 1900800x167 0x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x540
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 194h, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 195h
        exp_alerts: *firing
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 527h, exp_alerts: *firing}
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 528h, exp_alerts: []}

  - name: a healthy job is restarted and deployed with new instance labels
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 86400x23 691200x75 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x24 86405x74 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="b"}'
        values: _x101 691200x90 1296000x167 1900800x39 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="b"}'
        values: _x101 0x91 691205x167 1296005x38 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="c"}'
        values: _x399 1900800x128 2505600x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="c"}'
        values: _x399 0x129 1900805x11
    promql_expr_test: &neverPending
      - expr: count_over_time(ALERTS{alertname="LeaseholdJobNotSucceeding"}[540h])
        eval_time: 540h
        exp_samples: []

  - name: the job is deployed for the first time
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: _x400 1900800x127 2505600x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: _x400 0x128 1900805x11
    promql_expr_test: *neverPending

  - name: the job is stopped on purpose
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 86400x23 691200x75 0x440
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x24 86405x515
    promql_expr_test: *neverPending

  - name: the job is resumed after a stop
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 86400x23 691200x75 0x299 1900800x127 2505600x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x24 86405x503 1900805x11
    promql_expr_test: *neverPending

  - name: an instance of release 7 holds the lease until its upgrade
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_started{singleton="report", instance="a"}'
        values: 1x399 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="b"}'
        values: 86400x23 691200x167 1296000x167 1900800x167 2505600x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="b"}'
        values: 0x528 1900805x11
      - series: 'leasehold_singleton_started{singleton="report", instance="b"}'
        values: 1x540
    promql_expr_test: *neverPending

  - name: every other tick fails
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 86400x23 691200x167 1296000x167 1900800x167 2505600x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x192 691205x335 1900805x11
    promql_expr_test: *neverPending

  - name: no scrape sees one success, and the next run takes ten hours
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 86400x23 691200 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x24 stale
      - series: 'leasehold_singleton_running_tick_seconds{singleton="report", instance="a"}'
        values: 0x23 86400 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="b"}'
        values: _x25 691200x166 1296000x167 1900800x167 2505600x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="b"}'
        values: _x25 0x176 723605x158 1296005x167 1900805x11
      - series: 'leasehold_singleton_running_tick_seconds{singleton="report", instance="b"}'
        values: _x25 0x166 691200x9 0x338
    promql_expr_test: *neverPending

  - name: a deployment between two failed ticks keeps the count
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 86400x23 691200x74 0 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x99 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="b"}'
        values: _x103 691200x88 1296000x167 1900800x167 2505600x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="b"}'
        values: _x103 0x437
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 194h, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 195h
        exp_alerts: *firing
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 205h, exp_alerts: *firing}

  - name: the count starts again after more than two days without scrapes
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 86400x23 691200x75 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x99 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="b"}'
        values: _x160 691200x31 1296000x167 1900800x167 2505600x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="b"}'
        values: _x160 0x380
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 362h, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 363h
        exp_alerts: *firing
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 373h, exp_alerts: *firing}

  - name: a job on weekdays fails only on Friday, at 99h
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 10800x2 97200x23 183600x23 270000x23 356400x23 615600x71 702000x23 788400x23 874800x23 961200x23 1220400x71 1306800x23 1393200x23 1479600x23 1566000x23 1825200x71 1911600x23 1998000x9
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x3 10805x23 97205x23 183605x23 270005x95 615605x23 702005x23 788405x23 874805x23 961205x71 1220405x23 1306805x23 1393205x23 1479605x23 1566005x71 1825205x23 1911605x8
    promql_expr_test: *neverPending

  - name: a job on weekdays fails from Friday, and alerts on Monday
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 10800x2 97200x23 183600x23 270000x23 356400x23 615600x71 702000x23 788400x23 874800x23 961200x23 1220400x71 1306800x23 1393200x23 1479600x23 1566000x23 1825200x71 1911600x23 1998000x9
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x3 10805x23 97205x23 183605x23 270005x464
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 173h, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 174h
        exp_alerts: *firing
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 184h, exp_alerts: *firing}

  - name: a daily job becomes weekly, and fails once
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 86400x23 172800x23 259200x11 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x24 86405x23 172805x10 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="b"}'
        values: _x59 691200x132 1296000x167 1900800x167 2505600x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="b"}'
        values: _x59 0x301 1296005x167 1900805x11
    promql_expr_test: *neverPending

  - name: a weekly job becomes daily, and keeps failing
    interval: 1h
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 86400x23 691200x35 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x24 86405x34 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="b"}'
        values: _x59 259200x12 345600x23 432000x23 518400x23 604800x23 691200x23 777600x23 864000x23 950400x23 1036800x23 1123200x23 1209600x23 1296000x23 1382400x23 1468800x23 1555200x23 1641600x23 1728000x23 1814400x23 1900800x23 1987200x12
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="b"}'
        values: _x59 0x481
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 98h, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 99h
        exp_alerts: *firing
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 109h, exp_alerts: *firing}
