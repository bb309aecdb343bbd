using System.Collections.Concurrent;
using System.Reflection;
using static Barnabas.ZooKeeper.ZooKeeperError;

namespace Barnabas.ZooKeeper.Tests;

/// <summary>
/// What holds for the client with real ZooKeeper and with the simulated ensemble. Each public method is a case, which
/// runs in a chroot of its own.
/// </summary>
internal sealed class Contract(ClientRig rig, string chroot)
{
    public static TheoryData<string> Cases => [.. typeof(Contract)
        .GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
        .Select(method => method.Name)];

    public static void Run(ClientRig rig, string name) => typeof(Contract).GetMethod(name)!
        .CreateDelegate<Action>(new Contract(rig, $"/contract/{name}"))();

    public void Writes_are_conditional_on_versions()
    {
        TestClient client = rig.Start(chroot);
        ZooKeeperResult created = client.Create("/a", "one");
        Assert.Equal((Ok, "/a", 0, 3), (created.Error, created.Path, created.Stat.Version, created.Stat.DataLength));
        Assert.Equal(NodeExists, client.Create("/a").Error);
        Assert.Equal(NoNode, client.Create("/b/c").Error);
        Assert.Equal(BadVersion, client.Set("/a", "two", 1).Error);
        ZnodeStat changed = client.Set("/a", "two", 0).Stat;
        Assert.Equal((1, created.Stat.Czxid), (changed.Version, changed.Czxid));
        Assert.True(changed.Mzxid > changed.Czxid);
        Assert.Equal("two"u8.ToArray(), client.Get("/a").Data);
        Assert.Equal(changed, client.Exists("/a").Stat);
        client.Create("/a/null");
        client.Create("/a/ä empty", "");
        Assert.Null(client.Get("/a/null").Data);
        Assert.Empty(client.Get("/a/ä empty").Data!);
        Assert.Equal(NotEmpty, client.Delete("/a").Error);
        Assert.Equal(BadVersion, client.Delete("/a/null", 3).Error);
        Assert.Equal(Ok, client.Delete("/a/null", 0).Error);
        ZooKeeperResult parent = client.Children("/a");
        Assert.Equal(["ä empty"], parent.Children);
        Assert.Equal((3, 1, 1), (parent.Stat.Cversion, parent.Stat.ChildCount, parent.Stat.Version));
    }

    public void Sequential_names_count_the_children_created()
    {
        TestClient client = rig.Start(chroot);
        Assert.Equal("/n_0000000000", client.Create("/n_", null, ZnodeMode.PersistentSequential).Path);
        client.Create("/other");
        client.Delete("/other");
        Assert.Equal("/n_0000000002", client.Create("/n_", null, ZnodeMode.EphemeralSequential).Path);
        Assert.Equal(NoChildrenForEphemerals, client.Create("/n_0000000002/child").Error);
        Assert.Equal(["n_0000000000", "n_0000000002"], client.Children("/").Children);
        Assert.True(rig.Start().Exists(chroot + "/n_0000000000").IsOk);
    }

    public void A_multi_runs_completely_or_not_at_all()
    {
        TestClient client = rig.Start(chroot);
        client.Create("/epoch");
        ZooKeeperResult failed = client.Multi(
            ZnodeOperation.Create("/a", null), ZnodeOperation.Check("/epoch", 1), ZnodeOperation.Delete("/epoch", -1));
        Assert.Equal((BadVersion, 1, "/epoch"), (failed.Error, failed.FailedIndex, failed.Path));
        Assert.Equal(NoNode, client.Exists("/a").Error);
        Assert.Equal(NoNode, client.Multi(ZnodeOperation.Check("/a", -1)).Error);
        ZooKeeperResult done = client.Multi(
            ZnodeOperation.Check("/epoch", 0),
            ZnodeOperation.Create("/a", null),
            ZnodeOperation.Create("/a/n", null, ZnodeMode.PersistentSequential),
            ZnodeOperation.SetData("/a", [1], 0),
            ZnodeOperation.SetData("/a", [2], 1),
            ZnodeOperation.Delete("/epoch", 0));
        Assert.Equal(("/a/n0000000000", 2), (done.Results[2].Path, done.Results[4].Stat.Version));
        Assert.Equal(done.Results[4].Stat.Mzxid, client.Exists("/a/n0000000000").Stat.Czxid);
        Assert.True(client.Multi().IsOk);
    }

    public void Watches_fire_once()
    {
        (TestClient client, TestClient other) = (rig.Start(chroot), rig.Start(chroot));
        client.Exists("/a", watch: true);
        client.Get("/b", watch: true);
        client.Children("/", watch: true);
        other.Create("/a");
        other.Create("/b");
        other.Set("/a", "x");
        Assert.Equal(["Created /a", "ChildrenChanged /"], client.TakeEvents());
        client.Get("/a", watch: true);
        client.Exists("/a", watch: true);
        client.Get("/b", watch: true);
        client.Children("/b", watch: true);
        other.Set("/a", "y");
        other.Delete("/b");
        other.Delete("/a");
        Assert.Equal(["DataChanged /a", "Deleted /b"], client.TakeEvents());
    }

    public void Pipelined_calls_end_in_order()
    {
        TestClient client = rig.Start(chroot);
        client.Create("/n");
        ConcurrentQueue<int> versions = new();
        for (int i = 0; i < 1000; i++)
        {
            client.Calls.SetData("/n", null, i, result => versions.Enqueue(result.Stat.Version));
            client.Calls.GetData("/n", result => versions.Enqueue(result.Stat.Version));
        }

        Assert.Equal(BadArguments, client.Get("/n/").Error);
        Assert.Equal(Enumerable.Range(1, 1000).SelectMany(version => new[] { version, version }), versions);
    }

    public void Packets_above_the_limits_fail_and_the_connection_stays()
    {
        TestClient client = rig.Start(chroot, options => options with { ResponseBytesMax = 500_000 });
        client.Create("/n");
        int largest = client.Client.Options.RequestBytesMax - 20 - (chroot + "/n").Length;
        Assert.Equal(Ok, client.Set("/n", new string('x', largest)).Error);
        ZooKeeperResult refused = client.Set("/n", new string('x', largest + 1));
        Assert.Equal(PacketTooLarge, refused.Error);
        Assert.Contains("jute.maxbuffer", refused.ToString());
        Assert.Equal(PacketTooLarge, client.Get("/n").Error);
        Assert.Equal(largest, client.Exists("/n").Stat.DataLength);
        Assert.Equal(largest, rig.Start(chroot).Get("/n").Data!.Length);
        Assert.DoesNotContain(client.States, state => state.Status == ZooKeeperStatus.Disconnected);
    }

    public void Paths_are_created_with_their_parents_and_the_configured_acl()
    {
        ZnodeAcl[] acl = [new(ZnodePermissions.Read | ZnodePermissions.Admin, "world", "anyone")];
        TestClient client = rig.Start(
            chroot, options => options with { AclOf = path => path == "/a/b/c" ? acl : ZnodeAcl.Open });
        Assert.True(client.Call(done => client.Calls.EnsurePath("/a/b/c", done)).IsOk);
        Assert.True(client.Call(done => client.Calls.EnsurePath("/a/b/c", done)).IsOk);
        Assert.Equal(acl, client.Call(done => client.Calls.GetAcl("/a/b/c", done)).Acl);
        Assert.Equal(1, client.Call(done => client.Calls.SetAcl("/a/b/c", ZnodeAcl.Open, done)).Stat.Aversion);
        client.Create("/e", null, ZnodeMode.Ephemeral);
        Assert.Equal(NoChildrenForEphemerals, client.Call(done => client.Calls.EnsurePath("/e/f/g", done)).Error);
    }

    public void Closing_deletes_ephemeral_znodes()
    {
        (TestClient owner, TestClient other) = (rig.Start(chroot), rig.Start(chroot));
        Assert.Equal(owner.State.SessionId, owner.Create("/e", null, ZnodeMode.Ephemeral).Stat.EphemeralOwner);
        other.TakeEvents();
        other.Exists("/e", watch: true);
        owner.Close();
        Assert.Equal(["Deleted /e"], other.TakeEvents());
        Assert.Equal(Closed, owner.Get("/").Error);
        Assert.Equal(ZooKeeperStatus.Closed, owner.State.Status);
    }

    public void The_session_of_a_killed_client_expires()
    {
        TestClient other = rig.Start(chroot);
        TestClient owner = rig.Start(chroot, options => options with { SessionTimeout = TimeSpan.FromSeconds(3) });
        owner.Create("/e", null, ZnodeMode.Ephemeral);
        other.TakeEvents();
        Assert.True(other.Exists("/e", watch: true).IsOk);
        owner.Kill();
        rig.Until(() => !other.Events.IsEmpty);
        Assert.Equal(["Deleted /e"], other.TakeEvents());
    }

    public void A_stored_session_is_closed_by_its_successor_only_with_its_password()
    {
        TestClient first = rig.Start(chroot, options => options with { SessionTimeout = TimeSpan.FromMinutes(1) });
        first.Create("/e", null, ZnodeMode.Ephemeral);
        Assert.True(ZooKeeperSessionKey.TryParse(first.State.Session!.Format(), out ZooKeeperSessionKey? stored));
        first.Kill();
        ZooKeeperSessionKey wrong = stored with { Password = new string('0', 32) };
        Assert.True(rig.Start(chroot, options => options with { PreviousSession = wrong }).Exists("/e").IsOk);
        TestClient second = rig.Start(chroot, options => options with { PreviousSession = stored });
        Assert.Equal(NoNode, second.Exists("/e").Error);
        TestClient third = rig.Start(chroot, options => options with { PreviousSession = stored });
        Assert.NotEqual(stored.Id, third.State.SessionId);
    }

    public void An_expired_session_is_reported_and_replaced()
    {
        TestClient client = rig.Start(chroot);
        ZooKeeperSessionKey first = client.State.Session!;
        using IZooKeeper bound = client.Client.On(client.Mailbox, first.Id);
        client.Exists("/a", watch: true);
        // The owner may resume the session before the other client has closed it.
        while (client.State.SessionId == first.Id)
        {
            rig.Start(chroot, options => options with { PreviousSession = first }).Close();
            client.Get("/");
        }

        rig.Until(() => client.State.IsConnected);
        Assert.Contains(client.States, state => state.Status == ZooKeeperStatus.Expired && state.Session == first);
        Assert.Equal(SessionExpired, client.Call(done => bound.Create("/a", null, default, done)).Error);
        Assert.True(client.Create("/a", null, ZnodeMode.Ephemeral).IsOk);
        Assert.Empty(client.TakeEvents());
        client.Client.Renew();
        Assert.Equal(NoNode, client.Exists("/a").Error);
    }

    public void Session_and_watches_survive_a_restart_of_the_ensemble()
    {
        TestClient client = rig.Start(chroot, options => options with { ConnectionTimeout = TimeSpan.FromMinutes(1) });
        long session = client.State.SessionId;
        client.Create("/e", null, ZnodeMode.Ephemeral);
        client.Get("/e", watch: true);
        client.Children("/", watch: true);
        // Together more than a packet.
        string[] missing = [.. Enumerable.Range(0, 300).Select(number => $"/{number}".PadRight(4000, 'x'))];
        Array.ForEach(missing, path => client.Calls.Exists(path, _ => { }, client.Events.Enqueue));
        Assert.Empty(client.TakeEvents());
        rig.Restart();
        TestClient other = rig.Start(chroot);
        other.Set("/e", "x");
        other.Create(missing[^1]);
        Assert.Equal(["ChildrenChanged /", $"Created {missing[^1]}", "DataChanged /e"], client.TakeEvents().Order());
        Assert.Equal(session, client.State.SessionId);
        Assert.Contains(client.States, state => state.Status == ZooKeeperStatus.Disconnected);
    }

    public void Lost_data_is_reported_in_a_new_session()
    {
        TestClient client = rig.Start(chroot, options => options with { SessionTimeout = TimeSpan.FromSeconds(3) });
        Enumerable.Range(0, 20).ToList().ForEach(number => client.Create($"/{number}"));
        rig.Restart(losesData: true);
        rig.Until(() => client.State is { IsConnected: true, HasLostData: true }, client);
        Assert.Contains(client.States, state => state.Status == ZooKeeperStatus.Expired);
        Assert.Equal(NoNode, client.Get("/1").Error);
    }
}
