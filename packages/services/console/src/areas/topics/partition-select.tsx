import { Select } from '../../ui/index.ts'

interface Props {
  readonly partitions: number
  /** Empty for all partitions. */
  readonly value: string
  readonly onChange: (partition: string) => void
}

export function PartitionSelect({ partitions, ...field }: Props) {
  const options = Array.from({ length: partitions }, (_, index) => String(index))
  return <Select label="Partition" options={[['', 'All'], ...options]} {...field} />
}
