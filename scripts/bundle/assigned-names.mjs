import { parseSync, Visitor } from 'rolldown/utils'

/** Returns the names of all variables that the source assigns to outside their declarations, in any scope. */
export function assignedNames(source) {
  const { program, errors } = parseSync('chunk.cjs', source)
  if (errors.length > 0) throw new Error(`the chunk cannot be parsed: ${errors[0].message}`)
  const names = new Set()
  const add = (target) => {
    if (target?.type === 'Identifier') names.add(target.name)
    else if (target?.type === 'ArrayPattern') target.elements.forEach(add)
    else if (target?.type === 'ObjectPattern') target.properties.forEach(add)
    else if (target?.type === 'Property') add(target.value)
    else if (target?.type === 'RestElement') add(target.argument)
    else if (target?.type === 'AssignmentPattern') add(target.left)
  }
  new Visitor({
    AssignmentExpression: ({ left }) => add(left),
    ForInStatement: ({ left }) => add(left),
    ForOfStatement: ({ left }) => add(left),
    UpdateExpression: ({ argument }) => add(argument)
  }).visit(program)
  return names
}
