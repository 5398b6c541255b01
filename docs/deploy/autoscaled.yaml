# An autoscaled application: pods 0 to 2 are members, and further pods are clients. See ../scaling.md.
apiVersion: v1
kind: Service
metadata:
  name: app-leases
spec:
  clusterIP: None
  publishNotReadyAddresses: true # members must find each other before any is ready
  selector: {app: app}
  ports:
    - {name: raft, port: 7101}
    - {name: client, port: 7201}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: app
spec:
  podSelector:
    matchLabels: {app: app}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 7101}]
      from:
        - podSelector:
            matchLabels: {app: app}
    - ports: [{port: 7201}] # clients need a certificate
      from:
        - namespaceSelector: {}
    - ports: [{port: 8080}] # your application's; list all ports that it serves
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: app-voters
spec:
  minAvailable: 2 # of the voters only; maxUnavailable would be measured against all replicas
  selector:
    matchExpressions:
      - {key: statefulset.kubernetes.io/pod-name, operator: In, values: [app-0, app-1, app-2]}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: app
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: app}
  minReplicas: 3 # scaling down removes the highest ordinals, so the voters stay
  maxReplicas: 20
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: {type: Utilization, averageUtilization: 70}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: app
spec: # the autoscaler sets the replicas
  serviceName: app-leases
  podManagementPolicy: Parallel # the first pod cannot become ready alone
  minReadySeconds: 10
  selector:
    matchLabels: {app: app}
  template:
    metadata:
      labels: {app: app}
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      terminationGracePeriodSeconds: 70
      topologySpreadConstraints: # an even spread of all pods could still put two voters in one zone
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchExpressions:
              - {key: statefulset.kubernetes.io/pod-name, operator: In, values: [app-0, app-1, app-2]}
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          minDomains: 3 # with fewer hosts, a voter waits instead of sharing one
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchExpressions:
              - {key: statefulset.kubernetes.io/pod-name, operator: In, values: [app-0, app-1, app-2]}
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: app}
      containers:
        - name: app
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
            - {name: LEASEHOLD_ROLE, value: auto}
            - {name: LEASEHOLD_CLUSTER, value: shop}
            - {name: LEASEHOLD_ID, value: $(POD)}
            - name: LEASEHOLD_MEMBERS
              value: app-0=app-0.app-leases:7101,app-1=app-1.app-leases:7101,app-2=app-2.app-leases:7101
            - {name: LEASEHOLD_DIR, value: /var/lib/leasehold}
            - {name: LEASEHOLD_BIND_HOST, value: 0.0.0.0}
            - {name: LEASEHOLD_CLIENT_PORT, value: "7201"}
            - name: LEASEHOLD_CLIENT_ADVERTISED_ADDRESS
              value: $(POD).app-leases.$(NAMESPACE).svc:7201
            - {name: LEASEHOLD_CLIENT_ADMINS, value: admin}
            - name: LEASEHOLD_BOOTSTRAP # the date of the cluster's first start
              value: "2026-03-31"
            - {name: LEASEHOLD_AUTO_REPLACE_AFTER, value: 1m}
            - {name: LEASEHOLD_TLS_KEY, value: /etc/leasehold/members/$(POD).key}
            - {name: LEASEHOLD_TLS_CERTIFICATES, value: /etc/leasehold/members/$(POD).crt}
            - {name: LEASEHOLD_TLS_TRUSTED, value: /etc/leasehold/members/ca.crt}
            - {name: LEASEHOLD_TLS_CLIENT_KEY, value: /etc/leasehold/client/worker.key}
            - {name: LEASEHOLD_TLS_CLIENT_CERTIFICATES, value: /etc/leasehold/client/worker.crt}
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
            - {name: members, mountPath: /etc/leasehold/members, readOnly: true}
            - {name: client, mountPath: /etc/leasehold/client, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: members
          secret: {secretName: leasehold-members}
        - name: client
          secret: {secretName: leasehold-client}
  volumeClaimTemplates: # a client leaves its volume empty
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 2Gi}
