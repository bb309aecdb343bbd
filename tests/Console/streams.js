// A member of a streams group, which neither kcat nor the command line can be.
import { once } from "node:events";
import { connect } from "node:net";

const nothing = Buffer.of(0);
const nullStruct = Buffer.of(0xff);

const join = (...parts) => Buffer.concat(parts);
const array = (...items) => join(Buffer.of(items.length + 1), ...items);
const text = (value) => join(Buffer.of(value.length + 1), Buffer.from(value));
const struct = (...fields) => join(...fields, nothing);

function integer(size, value) {
  const bytes = Buffer.alloc(size);
  bytes.writeIntBE(value, 0, size);
  return bytes;
}

/** StreamsGroupHeartbeat, version 0, of a new member that repartitions a topic and counts it into a store. */
function joinRequest(group, source) {
  const internal = (name) => struct(text(`${group}-${name}`), integer(4, 0), integer(2, 0), array());
  const topology = struct(
    integer(4, 0),
    array(
      struct(text("0"), array(text(source)), array(), array(), array(text(`${group}-repartition`)), array(), array()),
      struct(
        text("1"),
        array(),
        array(),
        array(internal("changelog")),
        array(),
        array(internal("repartition")),
        array(),
      ),
    ),
  );
  const header = struct(integer(2, 88), integer(2, 0), integer(4, 1), integer(2, 4), Buffer.from("test"));
  const member = join(
    text(group),
    text("member-1"),
    integer(4, 0),
    integer(4, 0),
    nothing,
    nothing,
    integer(4, 60_000),
  );
  const noTasks = join(array(), array(), array());
  const process = join(text("process-1"), nullStruct, nothing, nothing, nothing);
  const request = join(header, struct(member, Buffer.of(1), topology, noTasks, process, Buffer.of(0)));
  return join(integer(4, request.length), request);
}

/** Sends the heartbeat to every node, of which the coordinator accepts it. */
export async function joinStreamsGroup(cluster, group, source) {
  for (const { port } of cluster.nodes) {
    const socket = connect(port, "127.0.0.1");
    socket.write(joinRequest(group, source));
    await once(socket, "data");
    socket.destroy();
  }
}
