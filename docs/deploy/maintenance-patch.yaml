# A patch for any StatefulSet with members, not a manifest to apply. See ../deployment.md.
# Its pods keep their volumes and placement, but wait in this init container instead of starting a member.
spec:
  template:
    spec:
      initContainers:
        - name: maintenance
          image: leasehold:local
          # Never succeeds, because the member would then start.
          command: [sh, -c, "trap 'exit 1' TERM; sleep infinity & wait; exit 1"]
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/leasehold}
            - {name: maintenance, mountPath: /tmp}
      volumes:
        - name: maintenance
          emptyDir: {}
