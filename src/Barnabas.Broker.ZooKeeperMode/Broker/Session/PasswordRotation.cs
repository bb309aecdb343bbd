using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Encrypts the stored passwords of this broker with the current secret, so that <c>password.encoder.old.secret</c> can
/// be removed after one start. On the metadata mailbox.
/// </summary>
internal sealed class PasswordRotation(
    TreeSession session, PasswordEncoder passwords, BrokerId self, ZooKeeperProblems problems, IMailbox mailbox)
    : TimerItem
{
    private const string Subject = "passwords ";

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly string _path = ZnodePaths.Child(ZnodePaths.BrokerConfigs, $"{self}");

    /// <summary>To be called in each session. Retries until it is done.</summary>
    public override void Fire() => session.Current?.GetData(_path, OnRead);

    private void OnRead(ZooKeeperResult found)
    {
        if (!found.IsOk || !ConfigZnode.Decode(_path, found.Data).TryGet(out ConfigZnode? stored))
        {
            OnDone(found);
            return;
        }

        ImmutableSortedDictionary<string, string> values = stored.Values;
        foreach ((string key, string value) in stored.Values)
        {
            if (PasswordEncoder.IsPassword(key) && passwords.Reencrypt(value) is { } current)
            {
                values = values.SetItem(key, current);
            }
        }

        if (ReferenceEquals(values, stored.Values))
        {
            OnDone(found);
        }
        else
        {
            session.Current?.SetData(_path, new ConfigZnode(values).Encode(), found.Stat.Version, OnDone);
        }
    }

    private void OnDone(ZooKeeperResult result)
    {
        if (result.IsOk || result.Error == ZooKeeperError.NoNode)
        {
            problems.Clear(Subject);
            return;
        }

        problems.Set(
            Subject,
            $"Keep password.encoder.old.secret: the stored passwords may still need it, because of {result}",
            logsChanges: false);
        mailbox.Arm(this, RetryInterval);
    }
}
