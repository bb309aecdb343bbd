namespace Barnabas.Broker;

/// <summary>A KRaft controller's part in the migration from ZooKeeper. On the metadata mailbox.</summary>
internal interface IControllerMigration
{
    /// <summary>Answers the requests of <c>barnabas migration</c>, and passes others to the quorum.</summary>
    IControllerChannel Commands { get; }

    /// <summary>Blocks. Throws <see cref="FormatException"/> if a setting is wrong.</summary>
    void Start();

    void Stop();
}
