# The checked workload of .ci/try-chart. It ends once /tmp/stop exists.
apiVersion: v1
kind: Pod
metadata:
  name: "@NAME@"
  # The network policy opens the internal ports to these labels.
  labels: {app.kubernetes.io/name: kvasir, app.kubernetes.io/instance: kvasir}
spec:
  restartPolicy: Never
  enableServiceLinks: false
  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: verify
      image: kvasir:current
      imagePullPolicy: Never
      args:
        - verify
        - --cluster=kvasir:7400
        - --tls-authority=/run/authority/ca.crt
        - --tls-certificate=/run/member/tls.crt
        - --tls-key=/run/member/tls.key
        - --minutes=90
        - --stop-file=/tmp/stop
        - --rate=100
        - --items=20000
      env:
        - {name: KVASIR_ACCESS_KEY_ID, valueFrom: {secretKeyRef: {name: kvasir-admin, key: AWS_ACCESS_KEY_ID}}}
        - {name: KVASIR_SECRET_ACCESS_KEY, valueFrom: {secretKeyRef: {name: kvasir-admin, key: AWS_SECRET_ACCESS_KEY}}}
      resources: {requests: {cpu: 100m}}
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumeMounts:
        - {name: authority, mountPath: /run/authority}
        - {name: member, mountPath: /run/member}
  volumes:
    - {name: authority, secret: {secretName: kvasir-authority}}
    - {name: member, secret: {secretName: kvasir-member}}
