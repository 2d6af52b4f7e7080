#!/usr/bin/env python3
"""The autograder.py of an assignment in Classroom 50, whose runner starts it in the checkout of a student.

With `lab export faultlab` beside this file, in the same bundle, students cannot change what grades them. Without it,
the copy in their repository is used. Classroom 50 publishes its bundles, so one holds only what students may read.
Hidden parts are graded by `lab batch`, on the repositories that you download.

The runner reads result.json, and treats any non-zero exit code as a grader error. So `lab grade`
exits with 0 when it writes this format, whether the submission passed or failed.
"""

import os
import pathlib
import re
import subprocess
import sys
import tempfile

bundled_course = pathlib.Path(__file__).resolve().parent / "faultlab"
course = bundled_course if bundled_course.is_dir() else pathlib.Path.cwd()
if any(bundled_course.glob("*/*/hidden*")) and (bundled_course / "Dockerfile").exists():
    sys.exit("This public bundle has hidden parts. Withdraw it, and export without --for-grading.")
lab = ["node", str(course / "bin" / "lab.mjs")]

# The runner has an older Node, unless the assignment's runtime says "node": "26".
version = subprocess.run(["node", "--version"], stdout=subprocess.PIPE, check=True).stdout
if int(version[1:].split(b".")[0]) < 26:
    prefix = tempfile.mkdtemp()
    subprocess.run(
        ["npx", "--yes", "n@10", "26"], env={**os.environ, "N_PREFIX": prefix}, check=True
    )
    os.environ["PATH"] = os.pathsep.join([os.path.join(prefix, "bin"), os.environ["PATH"]])
# A copy with a lab on servers has Testcontainers among its packages for development.
has_servers = '"testcontainers"' in (course / "package.json").read_text("utf-8")
omit = [] if has_servers else ["--omit=dev"]
subprocess.run(["npm", "ci", *omit, "--no-audit", "--no-fund"], cwd=course, check=True)
# lab replaces only its own reports, and the student's checkout may have files of these names.
for name in ("result.json", "release-body.md"):
    pathlib.Path(name).unlink(missing_ok=True)
script = subprocess.run(
    [*lab, "doctor", "--install-script"], stdout=subprocess.PIPE, check=True
).stdout
if script:
    subprocess.run(["sh"] if os.geteuid() == 0 else ["sudo", "sh"], input=script, check=True)
reports = ["--report", "classroom50", "--report", "markdown=release-body.md"]
# An assignment of course.yml that has the platform's name for this one decides what counts.
slug, course_file = os.environ.get("ASSIGNMENT", ""), course / "course.yml"
is_assigned = course_file.exists() and re.search(
    rf"[-{{,] *name: *['\"]?{re.escape(slug)}['\"]? *[,}}\n]",
    course_file.read_text("utf-8"),
    re.IGNORECASE,
)
assignment = ["--assignment", slug] if is_assigned else []
sys.exit(subprocess.run([*lab, "grade", ".", *assignment, *reports], check=False).returncode)
