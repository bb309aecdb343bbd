using System.Net;
using System.Net.Sockets;
using System.Text;
using Barnabas.Tiering.S3;

namespace Barnabas.Tiering.Tests;

/// <summary>Against a mock on loopback. <c>tests/Stores/run</c> also provides a real server.</summary>
public sealed class S3StoreTests : IDisposable
{
    private static readonly string? RealEndpoint = Environment.GetEnvironmentVariable("BARNABAS_TEST_S3");

    private readonly TcpListener _mock = new(IPAddress.Loopback, 0);
    private readonly List<string> _headers = [];

    public S3StoreTests()
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        HttpClient.DefaultProxy = new WebProxy();
        _mock.Start();
    }

    public void Dispose() => _mock.Dispose();

    [Theory]
    [InlineData(404, "NoSuchBucket", StoreError.Refused, "storage.s3.bucket.name")]
    [InlineData(404, "NoSuchKey", StoreError.NotFound, "k does not exist")]
    [InlineData(404, "", StoreError.Refused, "HTTP 404")]
    [InlineData(301, "PermanentRedirect", StoreError.Refused, "storage.s3.region")]
    [InlineData(400, "AuthorizationHeaderMalformed", StoreError.Refused, "storage.s3.region")]
    [InlineData(403, "SignatureDoesNotMatch", StoreError.Refused, "secret access key")]
    [InlineData(503, "SlowDown", StoreError.Throttled, "throttled")]
    public void Errors_say_what_to_check(int status, string code, StoreError error, string text)
    {
        string body = $"<Error><Code>{code}</Code><Message>No</Message></Error>";
        Answer(status, $"Content-Length: {body.Length}\r\n\r\n{body}");
        using S3Store store = Open();
        Assert.Contains(text, StoreRig.AssertFails(error, () => store.SizeOf("k")));
    }

    [Theory]
    [InlineData(200, "Content-Length: 4\r\n\r\nabcd", StoreError.Damaged)]
    [InlineData(206, "Content-Range: bytes 1-3/4\r\nContent-Length: 3\r\n\r\nb", StoreError.Unavailable)]
    public void An_ignored_range_or_a_cut_body_is_an_error(int status, string response, StoreError error)
    {
        Answer(status, response);
        using S3Store store = Open();
        StoreRig.AssertFails(error, () => store.Read("k", 1, new byte[3]));
    }

    [Theory]
    [InlineData("/x/", true)]
    [InlineData("a//b/", true)]
    [InlineData("a/b/", false)]
    public void A_wrong_signature_names_a_prefix_that_may_cause_it(string prefix, bool isNamed)
    {
        const string Body = "<Error><Code>SignatureDoesNotMatch</Code><Message>No</Message></Error>";
        Answer(403, $"Content-Length: {Body.Length}\r\n\r\n{Body}");
        using S3Store store = Open($"key.prefix={prefix}");
        string message = StoreRig.AssertFails(StoreError.Refused, store.Probe);
        Assert.Equal(isNamed, message.Contains($"rsm.config.key.prefix={prefix}", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("a/b/k", 200, true)]
    [InlineData(null, 200, true)]
    [InlineData(null, 404, false)]
    public void A_store_that_lists_keys_without_their_double_slash_is_reported(string? listed, int read, bool fails)
    {
        Answer(line => !line.Contains("prefix=", StringComparison.Ordinal)
            ? (read, Sized(read == 200 ? "x" : "<Error><Code>NoSuchKey</Code></Error>"))
            : (200, Listing(line.Contains("a%2F%2Fb", StringComparison.Ordinal) ? listed : "a/b/k")));
        using S3Store store = Open("key.prefix=a//b/");
        if (fails)
        {
            Assert.Contains(
                "key.prefix", StoreRig.AssertFails(StoreError.Refused, () => _ = store.List("a//b/").ToList()));
        }
        else
        {
            Assert.Empty(store.List("a//b/"));
        }

        static string Sized(string body) => $"Content-Length: {body.Length}\r\n\r\n{body}";

        static string Listing(string? key) => Sized(
            $"<ListBucketResult>{(key is null ? "" : $"<Contents><Key>{key}</Key></Contents>")}</ListBucketResult>");
    }

    [Fact]
    public void An_upload_carries_its_checksum()
    {
        Answer(200, "Content-Length: 0\r\n\r\n");
        using S3Store store = Open();
        store.Put("k", new(Array.Empty<byte>()));
        Assert.Contains("Content-MD5: 1B2M2Y8AsgTpgAmY7PhCfg==", _headers);
    }

    [Fact]
    public void A_silent_server_times_out()
    {
        using S3Store store = Open("storage.s3.api.call.timeout=200");
        Assert.Contains("did not answer", StoreRig.AssertFails(StoreError.Unavailable, store.Probe));
    }

    [Fact]
    public async Task Disposing_ends_a_running_call()
    {
        S3Store store = Open("storage.s3.api.call.timeout=3600000");
        Task call = Task.Run(store.Probe);
        using TcpClient waiting = await _mock.AcceptTcpClientAsync();
        store.Dispose();
        await Assert.ThrowsAsync<StoreException>(() => call);
    }

    [Theory]
    [InlineData("storage.s3.bucket.name=s3://b")]
    [InlineData("storage.s3.region=")]
    [InlineData("storage.s3.endpoint.url=localhost:1")]
    [InlineData("storage.s3.storage.class=GLACIER")]
    [InlineData("storage.aws.secret.access.key=")]
    [InlineData("storage.aws.credentials.file=/c")]
    [InlineData("storage.aws.certificate.check.enabled=false")]
    public void Options_are_refused_by_name(string option) => Assert.StartsWith(
        $"rsm.config.{option.Split('=')[0]} ", StoreRig.AssertFails(StoreError.Refused, () => Open(option)));

    [RealServerFact]
    public void A_real_server_keeps_the_contract_and_segments()
    {
        using S3Store store = Open($"storage.s3.endpoint.url={RealEndpoint}");
        StoreRig.AssertContract(store);
        StoreRig rig = new();
        ISegmentStore segments = SegmentStores.Open(StoreRig.Settings("s3"), rig.Seams, _ => store);
        SegmentUpload upload = rig.NewSegment(20_000_000);
        segments.Copy(upload);
        StoreRig.AssertStored(segments, upload);
        segments.Delete(upload.Segment);
        Assert.Empty(store.List("orders"));

        Parallel.For(0, 1001, new() { MaxDegreeOfParallelism = 2 }, i => store.Put($"pages/{i}", new(new byte[1])));
        Assert.Equal(1001, store.List("pages/").Distinct().Count());
    }

    [RealServerFact]
    public void A_real_server_refuses_wrong_settings()
    {
        foreach ((string key, string text) in new[]
        {
            ("s3.bucket.name", "bucket does not exist"),
            ("aws.access.key.id", "id is unknown"),
            ("aws.secret.access.key", "key is wrong"),
        })
        {
            using S3Store store = Open($"storage.s3.endpoint.url={RealEndpoint}", $"storage.{key}=wrong");
            Assert.Contains(text, StoreRig.AssertFails(StoreError.Refused, store.Probe));
            StoreRig.AssertFails(StoreError.Refused, () => store.Put("k", new(new byte[5_000_000])));
        }
    }

    private S3Store Open(params string[] options) => new(StoreRig.Settings(
        "s3",
        [
            $"storage.s3.endpoint.url=http://{_mock.LocalEndpoint}", "storage.s3.path.style.access.enabled=true",
            "storage.s3.bucket.name=tiered", "storage.s3.region=local", "storage.aws.access.key.id=test",
            "storage.aws.secret.access.key=testtest", .. options,
        ]));

    private void Answer(int status, string rest) => Answer(_ => (status, rest));

    // By the first line of each request, until the listener is disposed.
    private void Answer(Func<string, (int Status, string Text)> respond) => _ = Task.Run(async () =>
    {
        while (true)
        {
            using TcpClient client = await _mock.AcceptTcpClientAsync();
            using StreamReader request = new(client.GetStream());
            (int status, string rest) = respond(await request.ReadLineAsync() ?? "");
            while (await request.ReadLineAsync() is { Length: > 0 } header)
            {
                _headers.Add(header);
            }

            await client.Client.SendAsync(
                Encoding.ASCII.GetBytes($"HTTP/1.1 {status} Mock\r\nConnection: close\r\n{rest}"));
        }
    });

    private sealed class RealServerFactAttribute : FactAttribute
    {
        public RealServerFactAttribute() => Skip = RealEndpoint is null ? "Runs in tests/Stores/run." : null;
    }
}
