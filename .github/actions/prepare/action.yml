name: prepare
description: What .ci/with-tools needs on a runner of GitHub
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        node-version: "26"
    - uses: actions/setup-python@v6
      with: { python-version-file: .python-version }
    - uses: actions/setup-go@v7
      with:
        go-version: "1.27"
    - uses: mamba-org/setup-micromamba@v3
    - name: Use the official image of PostgreSQL
      shell: bash
      run: |
        docker pull postgres:17-alpine
        echo FAULTLAB_PG_IMAGE=postgres:17-alpine >> "$GITHUB_ENV"
    - name: Allow the namespaces that Ubuntu forbids, so that their tests are not skipped
      shell: bash
      run: |
        sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
        # Since Ubuntu 25.04, this profile stops a sandbox inside a sandbox, whatever that setting says.
        profile=/etc/apparmor.d/bwrap-userns-restrict
        if sudo grep -q '^bwrap ' /sys/kernel/security/apparmor/profiles; then
          sudo apparmor_parser --remove "$profile"
          sudo ln -sf "$profile" /etc/apparmor.d/disable/
        fi
