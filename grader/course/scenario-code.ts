/**
 * Finds the code on which each scenario of a bundle can depend, so that a regrade can tell which
 * have changed. Whatever is not provably one scenario's own counts for all. It does no I/O.
 */
import { type AnyNode, type ObjectExpression, type Property, parse } from 'acorn';
import { full } from 'acorn-walk';
import { containsNodeType, isFunction } from '../submission/syntax.ts';

const EFFECTS = [
  'AssignmentExpression',
  'AwaitExpression',
  'CallExpression',
  'ImportExpression',
  'NewExpression',
  'TaggedTemplateExpression',
  'UpdateExpression',
] as const;

/** These only build a value from their arguments. Any other call may change what scenarios share. */
const BUILDERS =
  /^(faultlab:(defineLab|definePlan|swarm)|Object\.(entries|keys|values)|(Weak)?(Map|Set))$/;

/**
 * @param bundle an ES module from esbuild, which exports labs, parts, scenarios or lists of these
 * @returns for each id, the text of that scenario without its points, of the lab without its parts,
 * of all that has an effect while the module loads, and of each declaration that these can reach
 */
export function codeByScenario(bundle: string, ids: readonly string[]): Map<string, string> {
  const module = new Module(bundle, ids);
  return new Map(ids.map((id) => [id, module.codeOf(id)]));
}

class Module {
  readonly #text: string;
  /** esbuild gives each top-level declaration a name of its own. */
  readonly #declarations = new Map<string, AnyNode>();
  /** What each import specifier stands for, as in `faultlab:swarm`. */
  readonly #imports = new Map<AnyNode | undefined, string>();
  readonly #mentions = new Map<AnyNode, AnyNode[]>();
  readonly #shared: AnyNode[] = [];
  readonly #own: ReadonlyMap<unknown, AnyNode[]>;

  constructor(text: string, ids: readonly string[]) {
    this.#text = text;
    this.#own = new Map(ids.map((id) => [id, []]));
    const { body } = parse(text, { ecmaVersion: 'latest', sourceType: 'module' });
    const exported = body.flatMap((statement) => this.#declare(statement));
    for (const declaration of this.#declarations.values()) this.#shareEffects(declaration);
    for (const node of exported) this.#divide(node);
  }

  codeOf(id: string): string {
    const reached = new Set([...this.#shared, ...(this.#own.get(id) ?? [])]);
    for (const node of reached) for (const other of this.#mentionedIn(node)) reached.add(other);
    return [...reached]
      .sort((a, b) => a.start - b.start)
      .map((node) => `${this.#imports.get(node) ?? ''} ${this.#textOf(node)}`)
      .join('\n');
  }

  #textOf = ({ start, end }: AnyNode) => this.#text.slice(start, end);

  /** Returns what the statement exports. */
  #declare(statement: AnyNode): AnyNode[] {
    if (statement.type === 'ExportNamedDeclaration')
      return statement.specifiers.map(({ local }) => local);
    if (statement.type === 'ImportDeclaration') {
      for (const specifier of statement.specifiers) {
        const name = 'imported' in specifier ? this.#textOf(specifier.imported) : specifier.type;
        this.#declarations.set(specifier.local.name, specifier);
        this.#imports.set(specifier, `${statement.source.value}:${name}`);
      }
      return [];
    }
    const nodes = statement.type === 'VariableDeclaration' ? statement.declarations : [statement];
    for (const node of nodes) {
      const name = 'id' in node && node.id?.type === 'Identifier' && node.id.name;
      if (name && !this.#declarations.has(name)) this.#declarations.set(name, node);
      else this.#shared.push(node);
    }
    return [];
  }

  #mentionedIn(node: AnyNode): AnyNode[] {
    return this.#mentions.getOrInsertComputed(node, () => {
      const names = new Set<string>();
      if (!this.#imports.has(node))
        full(node, (child) => child.type === 'Identifier' && names.add(child.name));
      return [...names].flatMap((name) => this.#declarations.get(name) ?? []);
    });
  }

  #shareEffects(node: AnyNode | null | undefined): void {
    if (!node || isFunction(node) || !containsNodeType(node, ...EFFECTS)) return;
    const operands = this.#operandsOf(node);
    if (operands === undefined) this.#shared.push(node);
    else for (const operand of operands) this.#shareEffects(operand);
  }

  /** Undefined unless the node does nothing but evaluate these, and put them together. */
  #operandsOf(node: AnyNode): readonly (AnyNode | null | undefined)[] | undefined {
    switch (node.type) {
      case 'VariableDeclarator':
        return [node.init];
      case 'ArrayExpression':
        return node.elements;
      case 'ObjectExpression':
        return node.properties;
      case 'Property':
        return [node.key, node.value];
      case 'SpreadElement':
        return [node.argument];
      case 'CallExpression':
      case 'NewExpression':
        return BUILDERS.test(this.#nameOf(node.callee)) ? node.arguments : undefined;
      default:
        return undefined;
    }
  }

  /** The name of an import or a global; '' for what the bundle declares. */
  #nameOf(callee: AnyNode): string {
    const declaration = this.#declarations.get(this.#textOf(callee));
    return declaration ? (this.#imports.get(declaration) ?? '') : this.#textOf(callee);
  }

  /** Follows the way from a lab or a list to the scenarios. All that lies beside it is shared. */
  #divide(node: AnyNode): void {
    const declaration = node.type === 'Identifier' && this.#declarations.get(node.name);
    if (declaration && declaration.type === 'VariableDeclarator' && declaration.init)
      this.#divide(declaration.init);
    else if (node.type === 'SpreadElement') this.#divide(node.argument);
    else if (node.type === 'ArrayExpression')
      for (const element of node.elements) element && this.#divide(element);
    else if (node.type === 'CallExpression' && this.#nameOf(node.callee) === 'faultlab:defineLab')
      for (const argument of node.arguments) this.#divide(argument);
    else if (node.type === 'ObjectExpression') this.#divideObject(node);
    else this.#shared.push(node);
  }

  #divideObject({ properties }: ObjectExpression): void {
    const [id, points, parts, scenarios] = ['id', 'points', 'parts', 'scenarios'].map((name) =>
      properties.find(
        (property): property is Property =>
          property.type === 'Property' && !property.computed && this.#textOf(property.key) === name,
      ),
    );
    const own = id?.value.type === 'Literal' && this.#own.get(id.value.value);
    if (own) return void own.push(...properties.filter((property) => property !== points));
    const list = parts ?? scenarios;
    if (list) this.#divide(list.value);
    // The other fields of a part only decide which clauses are due, and the caller knows those.
    const isShared = (property: AnyNode) =>
      property !== list && (!scenarios || property.type !== 'Property' || property.computed);
    this.#shared.push(...properties.filter(isShared));
  }
}
