# Two application instances that embed a member, and a third voter. See ../scaling.md.
apiVersion: v1
kind: Service
metadata:
  name: shop-raft
spec:
  clusterIP: None
  publishNotReadyAddresses: true # members must find each other before any is ready
  selector: {member-of: shop-raft}
  ports:
    - {name: raft, port: 7101}
    - {name: client, port: 7201}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shop-raft
spec:
  podSelector:
    matchLabels: {member-of: shop-raft}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 7101}]
      from:
        - podSelector:
            matchLabels: {member-of: shop-raft}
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
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shop
spec:
  podSelector:
    matchLabels: {app: shop}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 8080}] # your application's; list all ports that it serves
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop-raft
spec:
  minAvailable: 2
  selector:
    matchLabels: {member-of: shop-raft}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop
spec:
  serviceName: shop-raft
  replicas: 2
  podManagementPolicy: Parallel # the first pod cannot become ready alone
  minReadySeconds: 10
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      labels: {app: shop, member-of: shop-raft}
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      terminationGracePeriodSeconds: 70
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {member-of: shop-raft}
      containers:
        - name: shop
          image: shop:local # your application; the probes are Spring Boot's
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: LEASEHOLD_CLUSTER
              value: shop
            - name: LEASEHOLD_ID
              value: $(POD)
            - name: LEASEHOLD_MEMBERS
              value: shop-0=shop-0.shop-raft:7101,shop-1=shop-1.shop-raft:7101,witness-0=witness-0.shop-raft:7101
            - name: LEASEHOLD_DIR
              value: /var/lib/leasehold
            - name: LEASEHOLD_BOOTSTRAP # the date of the cluster's first start
              value: "2026-03-31"
            - name: LEASEHOLD_AUTO_REPLACE_AFTER
              value: 1m
            - name: LEASEHOLD_BIND_HOST
              value: 0.0.0.0
            - name: LEASEHOLD_CLIENT_PORT
              value: "7201"
            - name: LEASEHOLD_CLIENT_ADMINS
              value: admin
            - name: LEASEHOLD_CLIENT_ADVERTISED_ADDRESS
              value: $(POD).shop-raft.$(NAMESPACE).svc:7201
            - name: LEASEHOLD_TLS_KEY
              value: /etc/leasehold/$(POD).key
            - name: LEASEHOLD_TLS_CERTIFICATES
              value: /etc/leasehold/$(POD).crt
            - name: LEASEHOLD_TLS_TRUSTED
              value: /etc/leasehold/ca.crt
            - name: MANAGEMENT_ENDPOINT_HEALTH_GROUP_READINESS_INCLUDE
              value: readinessState,leasehold
          ports:
            - {name: raft, containerPort: 7101}
            - {name: client, containerPort: 7201}
            - {name: http, containerPort: 8080}
          startupProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            timeoutSeconds: 5
            periodSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            timeoutSeconds: 5
          readinessProbe: # the disruption budget and rolling updates rely on it
            httpGet: {path: /actuator/health/readiness, port: http}
            timeoutSeconds: 5
            periodSeconds: 5
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/leasehold}
            - {name: secrets, mountPath: /etc/leasehold, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: secrets
          secret: {secretName: leasehold-members}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 2Gi}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: witness
spec:
  serviceName: shop-raft
  replicas: 1
  podManagementPolicy: Parallel # the first pod cannot become ready alone
  minReadySeconds: 10
  selector:
    matchLabels: {app: witness}
  template:
    metadata:
      labels: {app: witness, member-of: shop-raft}
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      terminationGracePeriodSeconds: 70
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {member-of: shop-raft}
      containers:
        - name: node
          image: leasehold:local
          securityContext:
            readOnlyRootFilesystem: true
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
            - --members=shop-0=shop-0.shop-raft:7101,shop-1=shop-1.shop-raft:7101,witness-0=witness-0.shop-raft:7101
            - --dir=/var/lib/leasehold
            - --log-to=stderr
            - --auto-replace-after=1m
            - --bind-host=0.0.0.0
            - --client-port=7201
            - --client-admins=admin
            - --client-advertised-address=$(POD).shop-raft.$(NAMESPACE).svc:7201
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
          livenessProbe:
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
