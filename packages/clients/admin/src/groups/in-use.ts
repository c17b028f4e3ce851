/** Says why a group's offsets cannot be changed. A broker treats a sink connector as a member of its group. */
export function inUseText(group: string): string {
  const members = 'has members: stop its consumers first'
  return group.startsWith('connect-')
    ? `${members}. If it belongs to a connector, use \`gregor connectors offsets\` instead`
    : members
}
