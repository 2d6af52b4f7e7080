#!/usr/bin/env bash
# Gradescope runs this for each submission. There are results whatever happens: the grading is ended
# half a minute before the platform would end it without a word.
minutes=10
base=${AUTOGRADER:-/autograder}
results=$base/results/results.json
mkdir -p "$base/results"
cd "$base/source/faultlab" || exit 1
mapfile -t options < ../options
timeout --kill-after=10 "$((minutes * 60 - 30))" \
  node bin/lab.mjs grade "$base/submission" "${options[@]}" --report "gradescope=$results" 2>&1 | tee "$base/output"
case ${PIPESTATUS[0]} in
  124) reason="The grading did not end within $minutes minutes. Run lab test: if that is quick, ask for a regrade." ;;
  *) reason='Nothing could be graded.' ;;
esac
if [ ! -s "$results" ]; then
  # shellcheck disable=SC2016
  node -e '
    const [reason, file] = process.argv.slice(1);
    const output = `${reason}\n\n${require("fs").readFileSync(file, "utf8").slice(-4000)}`;
    console.log(JSON.stringify({ score: 0, output_format: "text", output }));
  ' "$reason" "$base/output" > "$results"
fi
