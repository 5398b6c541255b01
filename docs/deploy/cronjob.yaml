# An hourly job against members.yaml, which starts at most once per tick. See ../cron.md.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: report
spec:
  schedule: "2 * * * *" # Not on the hour, where a slow clock would name the previous tick.
  timeZone: Etc/UTC
  startingDeadlineSeconds: 1800
  jobTemplate:
    spec:
      backoffLimit: 0 # A retry would find the tick claimed, and report a failed job as a success.
      template:
        spec:
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            fsGroup: 10001
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: report
              image: leasehold:local
              securityContext:
                readOnlyRootFilesystem: true
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL]}
              env:
                - name: POD
                  valueFrom: {fieldRef: {fieldPath: metadata.name}}
              args:
                - run
                - --cluster=shop
                - --connect=leasehold:7201
                - --tls-key=/etc/leasehold/worker.key
                - --tls-certificate=/etc/leasehold/worker.crt
                - --tls-trusted=/etc/leasehold/ca.crt
                - --lease=report
                - --owner=$(POD)
                - --once-per=1h
                - --conflict-exit-code=0
                - --
                - sh
                - -c
                - echo "reporting with token $LEASEHOLD_FENCING_TOKEN"
              resources:
                requests: {cpu: 100m, memory: 256Mi}
                limits: {memory: 256Mi}
              volumeMounts:
                - {name: secrets, mountPath: /etc/leasehold, readOnly: true}
          volumes:
            - name: secrets
              secret: {secretName: leasehold-client}
