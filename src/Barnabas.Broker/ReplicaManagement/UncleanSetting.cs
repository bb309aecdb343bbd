namespace Barnabas.Broker;

/// <summary><c>unclean.leader.election.enable</c> of a topic.</summary>
internal enum UncleanSetting
{
    Off,
    On,

    /// <summary>Retention is paused after a restore of ZooKeeper, whose configurations may be outdated.</summary>
    Ignored,
}
