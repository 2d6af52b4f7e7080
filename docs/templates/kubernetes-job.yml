# Grades a class on a cluster. The claim `class` holds roster.csv and the submissions, and gets
# grades/. The image is that of the Dockerfile. With a course.yml, add --assignment to the arguments.
# Make the claim ReadWriteOnce, with a file system such as ext4. Shared volumes such as NFS ignore
# fsGroup, and a pod with `hostUsers: false` cannot mount NFS.
# Labs on real servers run in sandboxes. For those, the pod needs `hostUsers: false`, and the container
# `procMount: Unmasked` and profiles for seccomp and AppArmor that allow user namespaces.
apiVersion: batch/v1
kind: Job
metadata:
  name: grade
spec:
  # A new pod goes on where the last one stopped.
  backoffLimit: 2
  podReplacementPolicy: Failed
  podFailurePolicy:
    rules:
      # The log names what is wrong with the roster or an upload. To begin again would not help.
      - action: FailJob
        onExitCodes: { operator: In, values: [2] }
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        # Without this, the volume belongs to root, and no grade can be written.
        fsGroup: 1000
      containers:
        - name: lab
          # The image has the hidden parts. Push it to a private registry, and name it here.
          image: faultlab
          args: [batch, /class/roster.csv, --jobs, "8", --out, /class/grades]
          resources:
            requests: { cpu: "8", memory: 8Gi }
            limits: { memory: 12Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: class, mountPath: /class }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: class
          persistentVolumeClaim:
            claimName: class
        - name: tmp
          emptyDir: {}
