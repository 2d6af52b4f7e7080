/** The anchors of headings, the same in the terminal, in a browser and on GitHub. */

/** Adds a heading's GitHub-style anchor to `anchors` and returns it. Duplicates get a suffix. */
export function addAnchor(anchors: Set<string>, heading: string): string {
  const base = heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
  let anchor = base;
  for (let suffix = 1; anchors.has(anchor); suffix++) anchor = `${base}-${suffix}`;
  anchors.add(anchor);
  return anchor;
}

/** The anchors of the headings of a page. */
export function anchorsOf(text: string): Set<string> {
  const anchors = new Set<string>();
  const prose = text.replaceAll(/^ *```[\s\S]*?^ *```/gm, '');
  for (const [, heading = ''] of prose.matchAll(/^#+ +(.+)/gm)) addAnchor(anchors, heading);
  return anchors;
}
