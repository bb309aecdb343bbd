using System.Text;
using Barnabas.Metadata;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>Prints the messages of all nodes and the changes of partitions, without changing the run.</summary>
internal static class ClusterTrace
{
    /// <summary>Returns a writer for more lines; null without an output.</summary>
    public static Action<string>? Start(SimulatedWorld world, SimulatedCluster cluster, Action<string>? output)
    {
        if (output is null)
        {
            return null;
        }

        Dictionary<string, int> epochs = [];
        foreach (SimulatedBroker node in cluster.Nodes)
        {
            node.Listener = line => Write($"    {node.Id}: {line}");
        }

        cluster.Ensemble?.Store.Committed += (_, commit) =>
        {
            foreach (ZnodeOperation write in commit.Operations
                .Where(static operation => operation.Kind != ZnodeOperationKind.Check))
            {
                Write($"    session {commit.Session & 0xffff}: {write} {Encoding.UTF8.GetString(write.Data ?? [])}");
            }
        };
        return step => Write($"== {step}");

        // A timer would be an event of the run, so partitions are looked at only when there is a line anyway.
        void Write(string line)
        {
            double now = TimeSpan.FromTicks(world.Now.Ticks).TotalSeconds;
            foreach (TopicImage topic in cluster.Nodes.Where(static node => node.Node.IsRunning)
                .SelectMany(static node => node.Image.Topics.All))
            {
                for (int number = 0; number < topic.PartitionLimit; number++)
                {
                    string name = $"{topic.Name}-{number}";
                    if (topic.TryGetPartition(number, out PartitionImage? state)
                        && state.PartitionEpoch > epochs.GetValueOrDefault(name, -1))
                    {
                        epochs[name] = state.PartitionEpoch;
                        output($"{now,9:F3}        {name}: {state} lastKnown=[{string.Join(',', state.LastKnownElr)}]");
                    }
                }
            }

            output($"{now,9:F3} {line}");
        }
    }
}
