import type { AclEntry } from '@gregor/admin/acls'
import { api, Text } from '../../ui/index.ts'
import { rulesOf, ruleText } from './rules.ts'

const change =
  (route: string) =>
  async (acls: readonly AclEntry[]): Promise<readonly AclEntry[]> =>
    acls.length === 0 ? [] : (await api.post<{ acls: AclEntry[] }>(route, { acls })).acls

/** Both functions return the ACLs that they changed, so that each function can undo the other. */
export const addAcls = change('/admin/v1/acls')
export const deleteAcls = change('/admin/v1/acls/remove')

export function RuleSentences({ acls }: { readonly acls: readonly AclEntry[] }) {
  if (acls.length === 0) return null
  return (
    <div class="card">
      {rulesOf(acls).map((rule) => (
        <p key={rule.key}>
          <Text value={ruleText(rule)} />
        </p>
      ))}
    </div>
  )
}
