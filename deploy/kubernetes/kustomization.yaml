# kubectl apply -k deploy/kubernetes
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - services.yaml
  - config.yaml
  - statefulset.yaml
  - pod-disruption-budget.yaml
images:
  # Set this to the location from which your cluster pulls the image built by `npm run image`.
  - name: gregor
    newTag: local
