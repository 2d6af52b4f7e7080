/** Marks the comments, keywords and literals of TypeScript, for code in handouts. */

/** Snippets may not parse, so this only tokenises. A wrong colour does no harm. */
const TOKEN = new RegExp(
  [
    /(?<comment>\/\/.*|\/\*[\s\S]*?\*\/)/,
    /(?<literal>'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`|\b\d[\d_.]*\b)/,
    /(?<![.\w])(?<keyword>as|async|await|break|case|catch|class|const|continue|default|else|export|extends|finally|for|from|function|if|implements|import|interface|let|new|of|readonly|return|switch|throw|try|type|while)\b(?!\??:)/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'g',
);

export function highlight(code: string, escapeHtml: (text: string) => string): string {
  let html = '';
  let end = 0;
  for (const { 0: text, index, groups = {} } of code.matchAll(TOKEN)) {
    const kind = Object.keys(groups).find((name) => groups[name] !== undefined);
    html += `${escapeHtml(code.slice(end, index))}<span class="code-${kind}">${escapeHtml(text)}</span>`;
    end = index + text.length;
  }
  return html + escapeHtml(code.slice(end));
}
