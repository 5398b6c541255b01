# Tests of LeaseholdJobNotSucceeding with a minutely job, run by .ci/alert-check. "1x5" is six samples of 1.
# A tick is due at each full minute. Values are epoch seconds.
# The scrape that shows a success comes after the next tick, so the count starts one tick later.
rule_files: [../docs/prometheus-alerts.yml]
evaluation_interval: 1m
tests:
  - name: the second run hangs
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 60+60x20
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x1 65x18
      - series: 'leasehold_singleton_running_tick_seconds{singleton="report", instance="a"}'
        values: 0x1 120x18
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="b"}'
        values: 60+60x20
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="b"}'
        values: 0x20
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 6m, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 7m
        exp_alerts: &firing
          - exp_labels: {severity: critical, singleton: report}
            exp_annotations:
              summary: "Two ticks in a row of job report have not succeeded on any scraped instance"
              remedy: "If leasehold_singleton_running_tick_seconds shows an old tick, that run hangs: take a thread dump, restart its instance and give the job a timeout. Otherwise check the instances' logs for failed or cancelled ticks and crashes, and their health for a lost quorum."
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 17m, exp_alerts: *firing}

  - name: the holder crashes at every tick after the first, and is replaced
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 60+60x2 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x1 65 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="b"}'
        values: _x2 180 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="b"}'
        values: _x2 0 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="c"}'
        values: _x3 240 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="c"}'
        values: _x3 0 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="d"}'
        values: _x4 300 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="d"}'
        values: _x4 0 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="e"}'
        values: _x5 360 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="e"}'
        values: _x5 0 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="f"}'
        values: _x6 420 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="f"}'
        values: _x6 0 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="g"}'
        values: _x7 480 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="g"}'
        values: _x7 0 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="h"}'
        values: _x8 540
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="h"}'
        values: _x8 0
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 6m, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 7m
        exp_alerts: *firing
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 8m, exp_alerts: *firing}

  - name: the holder leaves after a success, and no instance takes over
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 60+60x2 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x1 65 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="b"}'
        values: 60+60x20
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="b"}'
        values: 0x20
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 6m, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 7m
        exp_alerts: *firing
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 17m, exp_alerts: *firing}

  - name: the quorum is lost after a success, and the next success resolves the alert
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 60+60x20
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x1 65x18
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="b"}'
        values: 60+60x20
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="b"}'
        values: 0x12 725+60x7
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 6m, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 7m
        exp_alerts: *firing
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 12m, exp_alerts: *firing}
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 13m, exp_alerts: []}

  - name: the job has never succeeded
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 60+60x20
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x20
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 4m, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 5m
        exp_alerts: *firing
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 15m, exp_alerts: *firing}

  - name: one tick fails, and the next hangs
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 60+60x20
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x20
      - series: 'leasehold_singleton_running_tick_seconds{singleton="report", instance="a"}'
        values: 0x1 120x18
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 4m, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 5m
        exp_alerts: *firing
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 15m, exp_alerts: *firing}

  - name: stopping a failing job resolves the alert
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 60+60x11 0x8
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x20
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 4m, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 5m
        exp_alerts: *firing
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 11m, exp_alerts: *firing}
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 12m, exp_alerts: []}

  - name: a healthy job is restarted and deployed with new instance labels
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 60+60x4 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x1 65+60x2 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="b"}'
        values: _x6 420+60x7 stale
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="b"}'
        values: _x6 0 365+60x6 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="c"}'
        values: _x13 840+60x7
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="c"}'
        values: _x13 0 785+60x6
    promql_expr_test: &neverPending
      - expr: count_over_time(ALERTS{alertname="LeaseholdJobNotSucceeding"}[20m])
        eval_time: 20m
        exp_samples: []

  - name: the job is deployed for the first time
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: _x14 900+60x6
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: _x14 0 845+60x5
    promql_expr_test: *neverPending

  - name: the job is stopped on purpose
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 60+60x4 0x15
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x1 65+60x3 245x14
    promql_expr_test: *neverPending

  - name: the job is resumed after a stop
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 60+60x4 0x8 900+60x6
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x1 65+60x3 245x9 905+60x4
    promql_expr_test: *neverPending

  - name: an instance of release 7 holds the lease until its upgrade
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_started{singleton="report", instance="a"}'
        values: 1x13 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="b"}'
        values: 60+60x20
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="b"}'
        values: 0x14 845+60x5
      - series: 'leasehold_singleton_started{singleton="report", instance="b"}'
        values: 1x20
    promql_expr_test: *neverPending

  - name: a failing job is due at 20 s past each minute, on a clock that is 25 s ahead
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: 80+60x20
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x20
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 4m, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 5m
        exp_alerts: *firing
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 15m, exp_alerts: *firing}

  - name: the count continues after the evaluator's label has changed
    interval: 1m
    input_series:
      - series: 'leasehold:job_next_tick:seconds{singleton="report", namespace="old"}'
        values: 60 120 stale
      - series: 'leasehold:job_first_tick_since_success:seconds{singleton="report", namespace="old"}'
        values: 60 60 stale
      - series: 'leasehold:job_second_tick_since_success:seconds{singleton="report", namespace="old"}'
        values: 0 120 stale
      - series: 'leasehold:job_third_tick_since_success:seconds{singleton="report", namespace="old"}'
        values: 0 0 stale
      - series: 'leasehold_singleton_next_tick_seconds{singleton="report", instance="a"}'
        values: _x2 180+60x18
      - series: 'leasehold_singleton_last_success_seconds{singleton="report", instance="a"}'
        values: 0x12 725+60x7
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 4m, exp_alerts: []}
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 5m, exp_alerts: *firing}
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 13m, exp_alerts: []}
