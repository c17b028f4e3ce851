import type { AccessResponse } from '@gregor/console-api/responses'
import { DialogButton, Loaded, Page, query, Tabs, useResource } from '../../ui/index.ts'
import { Acls } from './acls.tsx'
import { AddUser } from './password.tsx'
import { Grant } from './grant.tsx'
import { Question } from './question.tsx'
import { Users } from './users.tsx'

export function Access() {
  const resource = useResource<AccessResponse>('access', { everyMs: 10_000 })
  const { data } = resource
  const showsUsers = query.value.get('view') === 'users'
  const tabs = [
    { label: 'ACLs', href: '#/access', current: !showsUsers },
    { label: 'Users', href: '#/access?view=users', current: showsUsers }
  ]
  return (
    <Page title="Access" summary="Users and their permissions." actions={data && <Actions access={data} />}>
      <Loaded resource={resource}>
        {(access) => (
          <>
            {access.hasAuthorizer && <Question access={access} />}
            <Tabs label="Access" tabs={tabs} />
            {showsUsers ? <Users access={access} /> : <Acls access={access} />}
          </>
        )}
      </Loaded>
    </Page>
  )
}

function Actions({ access }: { readonly access: AccessResponse }) {
  const denied = access.denied.change
  return (
    <>
      <DialogButton denied={denied} dialog={<AddUser />}>
        Add user
      </DialogButton>
      <DialogButton
        kind="primary"
        icon="plus"
        denied={denied}
        off={access.hasAuthorizer ? undefined : 'No authorizer'}
        dialog={<Grant access={access} />}
      >
        Grant access
      </DialogButton>
    </>
  )
}
