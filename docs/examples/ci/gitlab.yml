# Copy into .gitlab-ci.yml of a project that has ordeal in its package.json, and a suite.yaml.
# For a simulated suite, remove `services` and `variables`.
ordeal-shard:
  image: node:24-trixie
  parallel: 4
  timeout: 40m
  services: [docker:28-dind]
  variables:
    DOCKER_HOST: tcp://docker:2376
    DOCKER_TLS_CERTDIR: /certs
    DOCKER_CERT_PATH: /certs/client
    DOCKER_TLS_VERIFY: "1"
  script:
    - npm ci
    - npx ordeal suite suite.yaml --out shards --exit-zero
  artifacts:
    when: always
    paths: [shards]

ordeal-merge:
  image: node:24-trixie
  needs: [ordeal-shard]
  when: always
  cache:
    key: ordeal-$CI_COMMIT_REF_SLUG
    when: always
    paths: [result/result.json]
  script:
    - npm ci
    - npx ordeal merge shards --out result --baseline result
  artifacts:
    when: always
    paths: [result]
    reports:
      junit: result/junit.xml
      codequality: result/code-quality.json
