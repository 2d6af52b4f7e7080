# An image for grading, without a network at run time. `lab export --for-grading` writes a copy of
# the course with this file in it. In a checkout, add -f docs/templates/Dockerfile.
#   docker build -t faultlab .
#   mkdir -p grades && docker run --rm --network none --memory 3g --pids-limit 200 --read-only --tmpfs /tmp \
#     --user "$(id -u)" -v "$PWD/submissions:/submissions:ro" -v "$PWD/grades:/grades" faultlab \
#     batch /submissions --out /grades
# Labs on real servers run in sandboxes (bubblewrap, installed with their systems). Allow those with
#   --security-opt seccomp=unconfined --security-opt apparmor=unconfined --security-opt systempaths=unconfined
ARG BASE=node:26-slim
# The image from which Go is copied, such as golang:1.27. The export names it if course.yml names Go.
ARG GO=$BASE
FROM $GO AS go
RUN mkdir -p /usr/local/go
FROM $BASE
COPY --from=go /usr/local/go /usr/local/go
ENV PATH=$PATH:/usr/local/go/bin GOCACHE=/tmp/go-cache
WORKDIR /faultlab
# .dockerignore admits only the course, so that no submission, seed set or mark gets into the image.
COPY . .
RUN chmod -R a+rX . && npm ci --omit=dev
# The labs on real servers whose systems the image gets.
ARG LABS=""
RUN node bin/lab.mjs doctor --install-script $LABS > /tmp/install.sh && sh /tmp/install.sh
USER node
ENTRYPOINT ["node", "bin/lab.mjs"]
