# Stateless clients of members.yaml: one works while the others wait. See ../deployment.md.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: worker
spec:
  replicas: 2
  selector:
    matchLabels: {app: worker}
  template:
    metadata:
      labels: {app: worker}
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: worker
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
            - --lease=orders
            - --owner=$(POD)
            - --wait=365d
            - --
            - sh
            - -c
            - while echo "working with token $LEASEHOLD_FENCING_TOKEN"; do sleep 10; done
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            - {name: secrets, mountPath: /etc/leasehold, readOnly: true}
      volumes:
        - name: secrets
          secret: {secretName: leasehold-client}
