# An image for grading, without a network at run time:
#   docker build -t faultlab -f docs/templates/Dockerfile .
#   docker run --rm --network none --memory 3g --pids-limit 200 --read-only --tmpfs /tmp \
#     -v "$PWD/submissions:/submissions:ro" -v "$PWD/grades:/grades" faultlab \
#     batch /submissions --out /grades
FROM node:22-slim
WORKDIR /faultlab
COPY package.json package-lock.json ./
COPY bin bin
COPY cli cli
COPY grader grader
COPY labs labs
COPY outages outages
COPY solutions solutions
COPY scripts/build.mjs scripts/build.mjs
COPY tsconfig.json ./
RUN npm ci && npm prune --omit=dev --ignore-scripts && chown -R node:node .
USER node
ENTRYPOINT ["node", "bin/lab.mjs"]
