# Three members that serve remote clients. See ../deployment.md.
apiVersion: v1
kind: Service
metadata:
  name: leasehold
spec:
  clusterIP: None
  publishNotReadyAddresses: true # members must find each other before any is ready
  selector: {member-of: leasehold}
  ports:
    - {name: raft, port: 7101}
    - {name: client, port: 7201}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: leasehold
spec:
  podSelector:
    matchLabels: {member-of: leasehold}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 7101}]
      from:
        - podSelector:
            matchLabels: {member-of: leasehold}
    - ports: [{port: 7201}] # clients need a certificate
      from:
        - namespaceSelector: {}
    - ports: [{port: 8080}] # the kubelet's probes need no rule
      from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring} # where Prometheus runs
        - podSelector:
            matchLabels: {leasehold-http-client: "true"}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: leasehold
spec:
  maxUnavailable: 1 # a drain removes one member at most
  selector:
    matchLabels: {member-of: leasehold}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: leasehold
spec:
  serviceName: leasehold
  replicas: 3
  podManagementPolicy: Parallel # the default would wait forever: the first pod cannot become ready alone
  minReadySeconds: 10
  selector:
    matchLabels: {app: leasehold}
  template:
    metadata:
      labels: {app: leasehold, member-of: leasehold}
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      terminationGracePeriodSeconds: 70 # a closing member moves its clients first
      affinity:
        podAntiAffinity: # a failed host removes one member at most
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {member-of: leasehold}
      containers:
        - name: node
          image: leasehold:local
          securityContext:
            readOnlyRootFilesystem: true # RocksDB's native library is then unpacked into the volume
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: LEASEHOLD_BOOTSTRAP # the date of the cluster's first start
              value: "2026-03-31"
          args:
            - node
            - --from-environment
            - --cluster=shop
            - --id=$(POD)
            - --members=leasehold-0=leasehold-0.leasehold:7101,leasehold-1=leasehold-1.leasehold:7101,leasehold-2=leasehold-2.leasehold:7101
            - --dir=/var/lib/leasehold
            - --log-to=stderr
            - --auto-replace-after=1m
            - --bind-host=0.0.0.0
            - --client-port=7201
            - --client-admins=admin
            - --client-advertised-address=$(POD).leasehold.$(NAMESPACE).svc:7201 # resolves in other namespaces too
            - --http=0.0.0.0:8080 # without a token, only probes and metrics
            - --tls-key=/etc/leasehold/$(POD).key
            - --tls-certificate=/etc/leasehold/$(POD).crt
            - --tls-trusted=/etc/leasehold/ca.crt
          ports:
            - {name: raft, containerPort: 7101}
            - {name: client, containerPort: 7201}
            - {name: http, containerPort: 8080}
          startupProbe:
            httpGet: {path: /live, port: http}
            timeoutSeconds: 5
            periodSeconds: 5
            failureThreshold: 60
          livenessProbe: # not /health: a lost quorum must not restart members
            httpGet: {path: /live, port: http}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /health, port: http}
            timeoutSeconds: 5
            periodSeconds: 5
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/leasehold}
            - {name: secrets, mountPath: /etc/leasehold, readOnly: true}
      volumes:
        - name: secrets
          secret: {secretName: leasehold-members}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 2Gi}
