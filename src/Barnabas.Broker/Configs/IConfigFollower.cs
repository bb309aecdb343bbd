using Barnabas.Configuration;

namespace Barnabas.Broker;

/// <summary>A part of a node that has to read files to judge and to apply a configuration. Both calls block.</summary>
internal interface IConfigFollower
{
    /// <summary>Why it would refuse this configuration; null if it would not.</summary>
    string? ProblemOf(BrokerConfigs proposed);

    void Follow(BrokerConfigs configs);
}
