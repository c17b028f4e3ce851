import type { QuorumResponse } from '@gregor/console-api/responses'
import { useState } from 'preact/hooks'
import { ActDialog, api, commandLine, DialogButton, Facts, notify } from '../../ui/index.ts'

export type Member = QuorumResponse['members'][number]

interface VoteProps {
  readonly quorum: QuorumResponse
  readonly member: Member
}

function whyNot({ quorum, member }: VoteProps): string | undefined {
  if (quorum.leader === null) return 'Voters cannot be changed while the quorum has no leader'
  if (member.isVoter)
    return quorum.members.filter(({ isVoter }) => isVoter).length === 1 ? 'This is the only voter' : undefined
  return member.state === 'silent' ? 'Start the node first' : undefined
}

export function VoteButton(props: VoteProps) {
  const words = props.member.isVoter ? 'Remove voter' : 'Add voter'
  return (
    <DialogButton
      small
      label={`${words} ${props.member.id}`}
      denied={props.quorum.denied.alter}
      off={whyNot(props)}
      dialog={<VoteDialog {...props} />}
    >
      {words}
    </DialogButton>
  )
}

function VoteDialog({ quorum, member }: VoteProps) {
  const { id, state, afterChange } = member
  // If the member's role changes while the dialog is open, the dialog must not switch between add and remove.
  const [removes] = useState(member.isVoter)
  async function change(): Promise<void> {
    const [forth, back] = removes ? [api.delete, api.put] : [api.put, api.delete]
    await forth(`/admin/v1/quorum/voters/${id}`)
    notify(`Node ${id} ${removes ? 'is no longer a voter' : 'is now a voter'}.`, {
      undo: state === 'silent' ? undefined : () => back(`/admin/v1/quorum/voters/${id}`)
    })
  }
  return (
    <ActDialog
      title={`${removes ? 'Remove' : 'Add'} voter ${id}`}
      danger={removes}
      command={commandOf({ quorum, member }, removes)}
      onAct={change}
    >
      <p>
        {removes
          ? `Node ${id} keeps its partitions, but no longer votes on metadata.`
          : `Node ${id} starts voting on metadata changes as soon as it has caught up.`}
        {state === 'leading' && ' Another voter becomes the leader.'}
      </p>
      <Facts list facts={{ Now: quorum.summary, Afterwards: removes === member.isVoter ? afterChange : undefined }} />
    </ActDialog>
  )
}

function commandOf({ quorum, member: { id, directoryId } }: VoteProps, removes: boolean): string {
  const change = removes
    ? ['remove-controller', '--controller-id', id, `--controller-directory-id=${directoryId ?? 'ID'}`]
    : ['--command-config', `node-${id}/server.properties`, 'add-controller']
  return commandLine('kafka-metadata-quorum.sh', '--bootstrap-server', quorum.bootstrap, ...change)
}
