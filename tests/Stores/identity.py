"""Mocks on loopback of the services that hand out temporary credentials."""

import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

KEY_ID, POD_TOKEN = "temporary-id", "pod-token"
CREDENTIALS = {"AccessKeyId": KEY_ID, "SecretAccessKey": "secret", "Expiration": "2999-01-01T00:00:00Z"}


class Identity(ThreadingHTTPServer):
    """STS, the agent of EKS Pod Identity, and an empty bucket that notes when their credentials arrive."""

    def __init__(self, folder: Path) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.used = threading.Event()
        (token := folder / "token").write_text(POD_TOKEN)
        self.environments = {
            "web identity": {"AWS_ENDPOINT_URL_STS": self.url, "AWS_WEB_IDENTITY_TOKEN_FILE": str(token),
                             "AWS_ROLE_ARN": "arn:aws:iam::000000000000:role/test"},
            "pod identity": {"AWS_CONTAINER_CREDENTIALS_FULL_URI": f"{self.url}/credentials",
                             "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": str(token)},
            "variables": {"AWS_ACCESS_KEY_ID": KEY_ID, "AWS_SECRET_ACCESS_KEY": "secret", "AWS_SESSION_TOKEN": "s"}}
        threading.Thread(target=self.serve_forever, daemon=True).start()


class Handler(BaseHTTPRequestHandler):
    server: Identity

    def do_POST(self) -> None:
        is_valid = POD_TOKEN in self.rfile.read(int(self.headers["Content-Length"])).decode()
        text = "".join(f"<{name}>{value}</{name}>" for name, value in {**CREDENTIALS, "SessionToken": "s"}.items())
        for tag in ("Credentials", "AssumeRoleWithWebIdentityResult", "AssumeRoleWithWebIdentityResponse"):
            text = f"<{tag}>{text}</{tag}>"
        self.answer(200 if is_valid else 403, text)

    def do_GET(self) -> None:
        authorization = self.headers.get("Authorization", "")
        if authorization == POD_TOKEN:
            self.answer(200, json.dumps({**CREDENTIALS, "Token": "s"}))
            return
        if f"Credential={KEY_ID}/" in authorization and self.headers["X-Amz-Security-Token"] == "s":
            self.server.used.set()
        self.answer(404, "<Error><Code>NoSuchKey</Code></Error>")

    def answer(self, status: int, text: str) -> None:
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())
