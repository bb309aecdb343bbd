import type { Quota } from "../../api/access";
import { byteRate, rate, words } from "../../text/format";

/** The limits of a quota. Addresses have only the one that is `forIp`; users and clients have the others. */
export const quotaKeys = [
  { key: "producer_byte_rate", title: "Produce", unit: "bytes/s", format: byteRate, forIp: false },
  { key: "consumer_byte_rate", title: "Consume", unit: "bytes/s", format: byteRate, forIp: false },
  {
    key: "request_percentage",
    title: "Request time",
    unit: "% of a thread",
    format: (value: number) => `${value} %`,
    forIp: false,
  },
  { key: "controller_mutation_rate", title: "Partition changes", unit: "per second", format: rate, forIp: false },
  { key: "connection_creation_rate", title: "New connections", unit: "per second", format: rate, forIp: true },
];

export const entityKinds: Record<string, string> = { user: "user", "client-id": "client id", ip: "address" };

export function describeEntity(entity: Quota["entity"]): string {
  return Object.entries(entity)
    .map(([kind, name]) => {
      const noun = entityKinds[kind] ?? kind;
      return name === null ? `Default ${noun}` : `${words(noun)} ${name}`;
    })
    .join(", ");
}
