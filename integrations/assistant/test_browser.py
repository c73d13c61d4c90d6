"""The walk through examples/assistant/README.md, with the scripted model."""

import re
import subprocess
import sys
from urllib.parse import parse_qs, urlsplit

from playwright.sync_api import BrowserContext, Page, expect

from conftest import ENV, ROOT

ANSWERS = ".assistant[aria-busy=false] .text"
DRAFT = ".assistant[aria-busy=true] .text"


def click(page: Page, name: str) -> None:
    page.get_by_role("button", name=name).click()


def opened_by(page: Page, button: str) -> Page:
    with page.expect_popup() as popup:
        click(page, button)
    return popup.value


def both_sites(context: BrowserContext, user: str) -> tuple[Page, Page]:
    one = context.new_page()
    one.goto(f"/?user={user}")
    expect(one.locator("#state")).to_have_text("edge-1 is online")
    two = opened_by(one, "Open at the other site")
    expect(two.locator("#state")).to_have_text("edge-2 is online")
    return one, two


def say(page: Page, text: str) -> None:
    page.get_by_label("Message").fill(text)
    page.keyboard.press("Enter")


def ask(page: Page, question: str, answer: str) -> None:
    say(page, question)
    expect(page.locator(ANSWERS).last).to_contain_text(f"(scripted) {answer}")


def new_chat(page: Page) -> None:
    with page.expect_event("load"):
        click(page, "New chat")


def test_cut_memory_and_erasure(context: BrowserContext) -> None:
    one, two = both_sites(context, "eve")
    ask(one, "Where is <b>parcel 17</b>?", "Parcel 17 is on shelf 3.")
    expect(two.locator(f"{ANSWERS} strong")).to_have_text("Parcel 17 is on shelf 3.")
    expect(two.locator(".user .text")).to_have_text("Where is <b>parcel 17</b>?")

    click(one, "Cut the link")
    expect(one.locator("#state")).to_contain_text("offline")
    ask(one, "Remember that I avoid nuts.", "Saved: I avoid nuts.")
    ask(two, "And parcel 42?", "Parcel 42 is on shelf 8.")
    expect(two.get_by_role("log")).not_to_contain_text("nuts")

    click(one, "Restore the link")
    for page in one, two:
        expect(page.locator(ANSWERS)).to_have_count(3)
    expect(one.locator(".text")).to_have_text(two.locator(".text").all_text_contents())
    questions = two.locator(".user .text").all_text_contents()
    assert len(questions) == 3
    ask(two, "What did I say?", "You said: " + " / ".join(questions))  # the model gets the turns of both sites

    new_chat(two)
    ask(two, "What do you know about me?", "I know: I avoid nuts.")
    click(two, "Forget me")
    for page in one, two:
        expect(page.locator("#notice")).to_have_text("This conversation was erased.")
        expect(page.locator("article")).to_have_count(0)
    new_chat(two)
    ask(two, "What do you know about me?", "I know nothing about you.")


def test_fallback_photo_and_approval(context: BrowserContext, edge: str) -> None:
    one, two = both_sites(context, "zoe")
    ask(two, "Which model are you?", "I stand in for the cloud's model.")
    expect(one.locator(ANSWERS)).to_have_count(1)
    click(one, "Cut the link")
    expect(one.locator("#state")).to_contain_text("offline")
    ask(one, "Which model are you?", "I stand in for the site's model.")

    photo = ROOT / "docs/images/assistant-cut.png"
    one.get_by_label("Photo").set_input_files(photo)
    ask(one, "My kettle leaks.", f"I got a photo of {photo.stat().st_size} bytes.")

    say(one, "Refund 200 euros.")
    expect(one.get_by_label("refund in euros")).to_have_value("200")
    one.get_by_label("refund in euros").fill("20")
    click(one, "Approve")
    expect(one.locator(ANSWERS).last).to_contain_text("Refunded 20 euros.")

    click(one, "Restore the link")
    expect(two.get_by_role("img", name=photo.name)).not_to_have_js_property("width", 0)
    expect(two.locator(ANSWERS).last).to_contain_text("Refunded 20 euros.")
    say(two, "Refund 300 euros.")
    expect(two.get_by_label("refund in euros")).to_have_value("300")
    click(two, "Refuse")
    expect(one.locator(ANSWERS).last).to_contain_text("refused")

    chat = parse_qs(urlsplit(one.url).query)["chat"][0]
    approvals = one.request.get(f"{edge}/v1/spaces/default/sessions/{chat}/approvals").json()["approvals"]
    record = [(each["arguments"], each["decision"]["by"], each["decision"]["verdict"]) for each in approvals]
    assert record == [({"euros": 200}, "manager", "change"), ({"euros": 300}, "manager", "refuse")]


def test_reload_and_takeover(context: BrowserContext) -> None:
    one, two = both_sites(context, "bob")
    say(one, "Count to 9999.")  # takes minutes: the takeover ends it
    expect(one.locator(DRAFT)).to_contain_text("1 2 3")
    for page in one, two:
        page.reload()
        so_far = page.locator(DRAFT).inner_text().strip()
        assert so_far.startswith("(scripted)")
        expect(page.locator(DRAFT)).to_have_text(re.compile(re.escape(so_far) + r" \d+"))

    desk = opened_by(one, "Staff view")
    click(desk, "Take over")
    expect(two.locator("#notice")).to_contain_text("taken over")
    expect(two.locator(DRAFT)).to_have_count(0)
    say(one, "Is that a person?")
    expect(desk.get_by_text("Is that a person?").first).to_be_visible()
    desk.get_by_label("Reply", exact=True).fill("Yes, this is Kim.")
    click(desk, "Send")
    expect(one.locator(ANSWERS)).to_have_text(["Yes, this is Kim."])

    click(desk, "Hand back")
    expect(one.locator("#notice")).to_be_hidden()
    expect(one.locator(DRAFT)).to_have_count(0)  # a slow agent may notice the takeover only now
    say(one, "Count to 100.")
    expect(one.get_by_text("(scripted) 1 2 3")).to_be_visible()  # questions that wait together get one answer
    say(one, "Where is parcel 5?")  # without waiting for the end of the first answer
    expect(two.locator(ANSWERS)).to_contain_text(["this is Kim", "99 100", "Parcel 5 has not arrived."])
    expect(two.locator("article")).to_have_count(7)  # four questions and three answers


def test_an_unanswered_question_is_tried_again(context: BrowserContext, edge: str) -> None:
    page = context.new_page()
    page.goto("/?user=kai&chat=kai-1")
    ask(page, "Where is parcel 17?", "Parcel 17")
    session = f"{edge}/v1/spaces/default/sessions/kai-1"
    desk = opened_by(page, "Staff view")
    click(desk, "Take over")
    expect(page.locator("#notice")).to_contain_text("taken over")
    question = {"id": "q", "role": "user", "content": "And parcel 42?"}
    expect(page.request.post(f"{session}/messages", data=question)).to_be_ok()
    expect(
        page.request.patch(f"{session}/context", data={"causeway_unanswered": {"q": {"reason": "failed"}}})
    ).to_be_ok()
    expect(page.get_by_role("log")).to_contain_text("could not be answered")

    click(desk, "Hand back and try again")
    expect(page.locator(ANSWERS).last).to_contain_text("Parcel 42 is on shelf 8.")
    expect(page.get_by_role("log")).not_to_contain_text("could not be answered")
    expect(desk.locator("main")).not_to_contain_text("got no answer")


def test_first_page_and_desk(context: BrowserContext) -> None:
    page = context.new_page()
    page.goto("/?user=lea")
    click(page, "Remember that I avoid nuts.")
    expect(page.locator(ANSWERS)).to_contain_text(["Saved: I avoid nuts."])
    expect(page.locator("article")).to_have_count(2)  # without the tool's result
    expect(page.locator("#suggestions")).to_be_hidden()

    desk = opened_by(page, "Staff view")
    expect(desk.locator("h1")).to_have_text("Chat with lea")
    desk.evaluate("() => { window.fetch = () => Promise.reject(new DOMException('timed out', 'TimeoutError')); }")
    expect(desk.locator("#state")).to_contain_text("does not answer")
    expect(desk.get_by_role("button", name="Take over")).to_be_visible()  # a slow node takes nothing away

    desk.reload()
    desk.get_by_role("link", name="Back to the conversations").click()
    rows = desk.locator(".inbox li", has_text="user lea")
    expect(rows.locator("a")).to_have_text(["Chat with lea"])
    desk.get_by_label("also memories of agents").check()
    expect(rows).to_have_count(2)


def test_recall_finds_only_the_customers_own_words(context: BrowserContext) -> None:
    page = context.new_page()
    page.goto("/?user=ida")
    ask(page, "My kettle is in parcel 17.", "Parcel 17")
    new_chat(page)
    say(page, "What did I say about kettle?")
    expect(page.locator(ANSWERS)).to_contain_text(["user: My kettle is in parcel 17."])
    page.goto("/?user=jon")
    ask(page, "What did I say about kettle?", "Nothing was found.")


def test_the_prompt_has_the_newest_memories(context: BrowserContext, edge: str) -> None:
    program = f"""from causeway_sync import Client, langgraph
store = langgraph.CausewayStore(Client("{edge}"))
for n in range(21):
    store.put(("memories", "mia"), str(n), dict(text=str(n)))"""
    subprocess.run([sys.executable, "-c", program], env=ENV, check=True)
    page = context.new_page()
    page.goto("/?user=mia")
    expect(page.locator("#state")).to_have_text("edge-1 is online")
    ask(page, "What do you know about me?", "I know: " + " ".join(map(str, range(1, 21))))
