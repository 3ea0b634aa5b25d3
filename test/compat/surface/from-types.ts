/**
 * The parts of the surface that have no runtime schema, from the TypeScript compiler: the library's declarations, and the JSON and the exit
 * codes of each command. Types cover every branch, while running a command would show only the fields of one outcome.
 */
import { join } from 'node:path';
import type { Node } from 'typescript/unstable/ast';
import * as is from 'typescript/unstable/ast/is';
import { API, type Project, SignatureKind, SymbolFlags, type Type, TypeFlags } from 'typescript/unstable/sync';
import { printJson } from '../../../client/cli/output.ts';
import { toDisplayJson } from '../../../lib/sanitize.ts';
import { mergeSurfaces, type Schema, type Surface } from './surface.ts';

const jsonPrinters = [printJson.name, toDisplayJson.name];

/** `library` is the source file of `rekindle/client`. */
export function extractFromTypes(root: string, library: string): Surface {
  const api = new API({ cwd: root });
  try {
    const [project] = api.updateSnapshot({ openProjects: [join(root, 'tsconfig.json')] }).getProjects();
    if (project === undefined) throw new Error(`${root} has no TypeScript project`);
    return mergeSurfaces([...describeLibrary(project, library), ...describeCommands(project)]);
  } finally {
    api.close();
  }
}

function describeLibrary(project: Project, library: string): Partial<Surface>[] {
  const { checker, program } = project;
  const source = program.getSourceFile(library);
  const module = source && checker.getSymbolAtLocation(source);
  if (module === undefined) throw new Error(`${library} is not a module of the project`);
  const describeFunction = (name: string, type: Type | undefined): Partial<Surface>[] => {
    // With overloads, the last one is the most general.
    const signature = type && checker.getSignaturesOfType(type, SignatureKind.Call).at(-1);
    if (signature === undefined) return [];
    const parameters = signature.getParameters().map((_, index) => checker.getParameterType(signature, index));
    const isOptional = (one: Type | undefined) => one && checker.isTypeAssignableTo(checker.getUndefinedType(), one);
    const input = {
      type: 'object',
      properties: Object.fromEntries(parameters.map((one, index) => [`argument${index + 1}`, toSchema(project, one)])),
      required: parameters.flatMap((one, index) => (isOptional(one) ? [] : `argument${index + 1}`)),
    };
    const output = toSchema(project, checker.getReturnTypeOfSignature(signature));
    return [{ inputs: { [`library ${name}()`]: input }, outputs: { [`library ${name}()`]: output } }];
  };
  return checker.getExportsOfModule(module).flatMap((exported) => {
    const { name } = exported;
    const symbol = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    if (!(symbol.flags & SymbolFlags.Type)) return describeFunction(name, checker.getTypeOfSymbol(symbol));
    const type = checker.getDeclaredTypeOfSymbol(symbol);
    const methods = checker.getPropertiesOfType(type).filter(({ flags }) => flags & SymbolFlags.Method);
    return [
      { outputs: { [`library type ${name}`]: toSchema(project, type) } },
      ...(type.isClassOrInterface() ? methods : []).flatMap((method) =>
        describeFunction(`${name}.${method.name}`, checker.getTypeOfSymbol(method)),
      ),
    ];
  });
}

/** Follows each `.action()` through the functions that it uses. Commands are named by their last word. */
function describeCommands(project: Project): Partial<Surface>[] {
  const { program, checker } = project;
  const printed = new Map<string, Schema[]>();
  const names: string[] = [];
  const used = new Map<Node, Node[]>();
  const listUsedFunctions = (node: Node): Node[] => {
    const known = used.get(node);
    if (known !== undefined) return known;
    const functions = checker.getSymbolAtLocation(listNodes(node).filter(is.isIdentifier)).flatMap((symbol) => {
      const target = symbol && symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
      if (!target || !(target.flags & SymbolFlags.Function) || jsonPrinters.includes(target.name)) return [];
      return target.declarations.flatMap((one) => (one.path.includes('/node_modules/') ? [] : (one.resolve() ?? [])));
    });
    used.set(node, functions);
    return functions;
  };
  const sources = program.getSourceFileNames().filter((file) => !/\/(node_modules|test|sandbox)\//.test(file));
  const actions = sources
    .flatMap((file) => program.getSourceFile(file) ?? [])
    .filter(({ text }) => text.includes('.action('))
    .flatMap(listNodes)
    .filter(is.isCallExpression)
    .filter(({ expression }) => is.isPropertyAccessExpression(expression) && expression.name.text === 'action');
  for (const action of actions) {
    const command = listNodes(action).find(is.isStringLiteral)?.text ?? '';
    const reached = new Set<Node>(action.arguments);
    for (const node of reached) for (const next of listUsedFunctions(node)) reached.add(next);
    for (const node of [...reached].flatMap(listNodes)) {
      if (
        is.isCallExpression(node) &&
        is.isIdentifier(node.expression) &&
        jsonPrinters.includes(node.expression.text)
      ) {
        const schemas = node.arguments.map((argument) => toSchema(project, checker.getTypeAtLocation(argument)));
        printed.set(command, [...(printed.get(command) ?? []), ...schemas]);
      }
      names.push(...listExitCodes(project, node).map((code) => `exit code ${code} of ${command}`));
    }
  }
  const outputs = Object.fromEntries([...printed].map(([command, anyOf]) => [`JSON of ${command}`, { anyOf }]));
  return [{ names, outputs }];
}

/** The codes of `process.exit(code)` or `process.exitCode = code`. A code from a lookup table comes with its key. */
function listExitCodes(project: Project, node: Node): string[] {
  const isProcess = (member: Node, name: string) =>
    is.isPropertyAccessExpression(member) &&
    member.name.text === name &&
    is.isIdentifier(member.expression) &&
    member.expression.text === 'process';
  let code: Node | undefined;
  if (is.isBinaryExpression(node) && isProcess(node.left, 'exitCode')) code = node.right;
  if (is.isCallExpression(node) && isProcess(node.expression, 'exit')) code = node.arguments[0];
  if (code === undefined) return [];
  const schemaAt = (at: Node) => toSchema(project, project.checker.getTypeAtLocation(at));
  const listValues = (schema: Schema) => (schema.anyOf ?? [schema]).flatMap((one) => one.enum ?? []);
  const table = is.isElementAccessExpression(code) ? schemaAt(code.expression).properties : undefined;
  return [
    ...listValues(schemaAt(code)).map(String),
    ...Object.entries(table ?? {}).flatMap(([key, schema]) => listValues(schema).map((value) => `${value} (${key})`)),
  ];
}

/** The node and its descendants, in source order. */
function listNodes(node: Node): Node[] {
  const nodes = [node];
  node.forEachChild((child) => void nodes.push(...listNodes(child)));
  return nodes;
}

/** The JSON form of a type. A recursive reference and a type without a JSON form become the empty schema. */
function toSchema(project: Project, type: Type | undefined, parents: readonly Type[] = []): Schema {
  const { checker } = project;
  if (type === undefined || parents.includes(type)) return {};
  const convert = (inner: Type | undefined) => toSchema(project, inner, [...parents, type]);
  const isGeneric = type.flags & (TypeFlags.TypeParameter | TypeFlags.IndexedAccess);
  if (isGeneric) return convert(checker.getBaseConstraintOfType(type));
  if (type.flags & TypeFlags.BooleanLike) return { type: 'boolean' };
  if (type.flags & TypeFlags.Null) return { type: 'null' };
  if (type.isStringLiteralType() || type.isNumberLiteralType()) return { enum: [type.value] };
  if (type.flags & TypeFlags.StringLike) return { type: 'string' };
  if (type.flags & TypeFlags.NumberLike) return { type: 'number' };
  if (type.isUnionType()) {
    const members = type.getTypes().filter(({ flags }) => !(flags & TypeFlags.Undefined));
    const schemas = [...new Map(members.map(convert).map((one) => [JSON.stringify(one), one])).values()];
    const values = schemas.flatMap((one) => one.enum ?? []);
    const anyOf = [...(values.length > 0 ? [{ enum: values }] : []), ...schemas.filter((one) => !one.enum)];
    return anyOf.length === 1 ? { ...anyOf[0] } : { anyOf };
  }
  if (!type.isObjectType() && !type.isIntersectionType()) return {};
  const name = type.getSymbol()?.name;
  if (name === 'Date') return { type: 'string' };
  if (type.isTypeReference()) {
    if (name === 'Promise') return convert(checker.getTypeArguments(type)[0]);
    if (checker.isArrayLikeType(type)) return { type: 'array', items: convert(checker.getTypeArguments(type)[0]) };
  }
  const fields = checker.getPropertiesOfType(type);
  const types = fields.length === 0 ? [] : checker.getTypeOfSymbol(fields);
  const [index] = checker.getIndexInfosOfType(type);
  const values = index && convert(index.valueType);
  return {
    type: 'object',
    properties: Object.fromEntries(fields.map((field, at) => [field.name, convert(types[at])])),
    required: fields.filter(({ flags }) => !(flags & SymbolFlags.Optional)).map((field) => field.name),
    ...(values !== undefined && Object.keys(values).length > 0 && { additionalProperties: values }),
  };
}
